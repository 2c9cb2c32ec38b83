using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces a pod whose server does not start, as soon as its configuration files have been corrected. In
/// CrashLoopBackOff, it would wait up to five minutes for its next start. A server that hangs before it listens, or
/// whose certificate fails every TLS handshake, would never read the new files.
/// </summary>
public static class ReplacePodsAfterConfigFix
{
    /// <summary>The restarts from which the kubelet's crash backoff takes longer than creating a new pod.</summary>
    const int RestartThreshold = 3;

    /// <summary>How soon the server of a new, empty cluster must respond, or else it counts as hung.</summary>
    static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from shard in RolloutState.Of(view).Shards
        from pod in shard.Pods
        where pod is { Server: null, IsTerminating: false }
        where FailsToStart(view, shard, pod) || AreFilesAboutToChange(view)
        select PlanPod(view, shard, pod));

    static bool FailsToStart(ClusterView view, ShardRollout shard, PodObservation pod) =>
        pod is { HasExited: true, Restarts: >= RestartThreshold } || HangsInNewCluster(view, shard, pod);

    /// <summary>
    /// Whether a cluster that was never formed is about to get a new redis.conf or tls.conf. That may happen before its
    /// servers have been unresponsive for long enough to count as hung.
    /// </summary>
    static bool AreFilesAboutToChange(ClusterView view) =>
        !view.Observation.WasFormed
        && ConfigState.Of(view).File is { } file
        && view.GetOrCompute(nameof(AreFilesAboutToChange), view =>
            !file.SequenceEqual(ConfigFile.Next(view)) || TlsState.Of(view).NextConfig() != TlsState.Of(view).Config);

    /// <summary>Whether a new cluster's server hangs. In a formed cluster, it might have keys only in memory.</summary>
    static bool HangsInNewCluster(ClusterView view, ShardRollout shard, PodObservation pod) =>
        pod is { IsRunning: true, IsLoading: false, IsAtGate: false }
        && view.Observation.At - pod.StartedAt > StartTimeout
        && !view.Observation.HadAllSlotsAssigned
        && (view.MasterOf(pod.Shard) is not null
            || MemberAnnotation.ReadAll(shard.Set).All(annotation =>
                annotation.PodUid != pod.Uid || pod.HasExitedSince(annotation.Restarts)));

    static RuleResult PlanPod(ClusterView view, ShardRollout shard, PodObservation pod)
    {
        // Record the restart count and the hash of the config files with which the server fails. If the files changed,
        // one more failed start is not recorded: it may have read the old ones, as a kubelet takes a minute to sync.
        if (FailedStart.Annotation.Read(pod.Pod) is not var (restarts, files)
            || (restarts != pod.Restarts && (restarts != pod.Restarts - 1 || files == HashOfFiles(view)))
            || (files != HashOfFiles(view) && AreFilesAboutToChange(view)))
        {
            var what = $"record the files of {pod.Name}, which does not answer";
            var annotation = FailedStart.Annotation.To(new(pod.Restarts, HashOfFiles(view)));
            return RuleResult.Of(
                [new AnnotatePod(ObjectReference.Of(pod.Pod), annotation, what, new(StepResult.Done, what))]);
        }

        // Replace the pod only if it would get the same template again. A newer one may still be on trial in one pod.
        var isSameTemplate = PodTemplates.StampOf(pod.Pod.Metadata) == shard.LiveStamp;
        var isCorrected = FailsToStart(view, shard, pod) && files != HashOfFiles(view);
        return isCorrected && isSameTemplate
            ? ReplacementGate.Decide(
                view, new(shard, pod, ReplacementClass.Broken, "it does not start, and its files have changed"))
            : RuleResult.Nothing;
    }

    /// <summary>
    /// Hashes redis.conf, tls.conf and the ACL rules, to detect a correction after a server failed to start. Passwords
    /// are left out: they crash no server.
    /// </summary>
    static string HashOfFiles(ClusterView view)
    {
        var files = view.ConfigMap?.Data;
        var users = ClientUsers.Read(view.Observation.CredentialsSecret)?.Users ?? [];
        return ContentHash.Of(new JsonArray(
            files?.GetValueOrDefault(ConfigMaps.RedisConfKey),
            files?.GetValueOrDefault(TlsConfig.Key),
            string.Join(' ', users.Select(user => user.RulesHash))));
    }
}
