using System.Net;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Evicts or deletes a pod, so that its StatefulSet recreates it from the current template. The server's role is
/// rechecked right before, and a replica that has become a master is left alone (law 2). Only
/// <see cref="ReplacementGate"/> creates this step.
/// </summary>
/// <param name="Uid">The pod's UID. A newer pod of the same name is left alone.</param>
/// <param name="ResourceVersion">
/// The observed version of a pod whose server was not running, used as a precondition: if the pod has changed, the
/// server may run now. Null if the server is queried instead.
/// </param>
/// <param name="Server">The pod's server; null if none runs.</param>
/// <param name="Reason">The human-readable reason for the replacement.</param>
public sealed record ReplacePod(
    string Namespace,
    string Name,
    string Uid,
    string? ResourceVersion,
    MemberReference? Server,
    string Reason) : IStep
{
    /// <summary>How long a recorded eviction is trusted. A PodDisruptionBudget forgets it after two minutes.</summary>
    static readonly TimeSpan EvictionRecordLifetime = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The PodDisruptionBudget that must allow the eviction; null to delete the pod directly. A working pod needs one:
    /// if a drain evicted the master at the same moment, a shard without volumes would lose all keys. A broken pod is
    /// no loss, and must not wait until others work.
    /// </summary>
    public string? DisruptionBudget { get; init; }

    /// <summary>The replacement pod, for a dry run. The old pod stays if the API server would reject it.</summary>
    public PodAdmissionCheck? Successor { get; init; }

    /// <summary>The PVC that is deleted with the pod; null if the new pod reuses the volume.</summary>
    public V1ObjectMeta? Claim { get; init; }

    /// <summary>
    /// The master that has another copy of the keys on the PVC to be deleted; null only if that PVC holds no keys.
    /// </summary>
    public SurvivingCopy? SurvivingCopy { get; init; }

    /// <summary>The PersistentVolume whose files must outlive the PVC; null if they may be deleted with it.</summary>
    public string? VolumeToRetain { get; init; }

    /// <summary>
    /// Whether to force-delete the pod, because its node is lost and would never confirm termination.
    /// </summary>
    public bool IsForced { get; init; }

    public IReadOnlyList<ServerReference> Servers => Server is null ? [] : [Server.Server];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("replace-pod", Name);

    public string Description => $"replace {Name}{WithClaim}: {Reason}";

    string WithClaim => Claim is null ? "" : " with its volume";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (Successor is not null && await Successor.FindRefusalAsync(context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        if (VolumeToRetain is not null && !await IsRetainedAsync(context.Kubernetes, cancellationToken))
        {
            return StepOutcome.Refused(
                $"{Reason}. The volume of {Name} is kept, as PersistentVolume {VolumeToRetain} may hold the keys of an "
                + $"earlier cluster, and may be erased with its PVC. {ClaimDeletion.HowToConsent(Claim!)}",
                "VolumeKept");
        }

        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.BlockedByFence(this);
        }

        if (Server is not null
            && await context.CheckAsync(Server.Server, [], (nodes, _) => FindObjection(nodes), cancellationToken)
                is { } objection)
        {
            return StepOutcome.Skipped(objection);
        }

        try
        {
            if (await RecheckVolumeAsync(context, cancellationToken) is { } change)
            {
                return StepOutcome.Skipped(change);
            }

            await EvictOrDeleteAsync(context, cancellationToken);
            return StepOutcome.Done("PodReplaced", $"{Name} is replaced{WithClaim}: {Reason}");
        }
        catch (KubernetesApiException e) when (e.Code == HttpStatusCode.TooManyRequests)
        {
            var causes = string.Join("; ", e.Status.Details?.Causes?.Select(cause => cause.Message) ?? []);
            return StepOutcome.Failed($"{Name} is not replaced yet ({Reason}): {e.Message} {causes}");
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            return StepOutcome.Skipped($"{Name} changed meanwhile");
        }
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Name, server =>
    {
        cluster.Terminate(server);
        if (Claim is not null)
        {
            cluster.Objects.Delete<V1PersistentVolumeClaim>(Claim.Name!);
        }

        if (!server.Slots.IsEmpty)
        {
            // A master without a replica restarts from its volume, with its slots.
            cluster.RunStatefulSets(timings: null);
            server.HandOverTo(cluster.Find(Name)!);
        }
    });

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
    [
        new(this, ActionKind.ReplacePod, $"replace pod {Name}{WithClaim}", Reason)
        {
            Pods = [Name],
            Target = Claim is null ? null : ProjectedObjects.KeyOf<V1PersistentVolumeClaim>(Claim.Name!),
        },
    ];

    /// <summary>False also if the operator may not read PersistentVolumes.</summary>
    async Task<bool> IsRetainedAsync(IKubernetesApi api, CancellationToken token)
    {
        try
        {
            var volume = await api.GetAsync<V1PersistentVolume>(null, VolumeToRetain!, token);
            return volume.Spec?.PersistentVolumeReclaimPolicy == "Retain";
        }
        catch (KubernetesApiException e) when (e.IsForbidden || e.IsNotFound)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns why the PVC must not be deleted after all, or null. The pod may have been replaced already, so that the
    /// PVC is the new pod's, or the master may no longer have a copy of the keys.
    /// </summary>
    async Task<string?> RecheckVolumeAsync(StepContext context, CancellationToken token) =>
        Claim is not null && (await context.Kubernetes.GetAsync<V1Pod>(Namespace, Name, token)).Metadata.Uid != Uid
            ? $"{Name} is replaced already"
            : await (SurvivingCopy?.RecheckAsync(context, token) ?? Task.FromResult<string?>(null));

    /// <summary>
    /// Evicts or deletes the pod, and deletes its PVC. An eviction comes first, as the budget may refuse and a PVC
    /// cannot be undeleted. Otherwise the PVC goes first, as the pod may be recreated at once and must not reuse it.
    /// </summary>
    async Task EvictOrDeleteAsync(StepContext context, CancellationToken token)
    {
        var options = new DeleteOptions
        {
            PreconditionUid = Uid,
            PreconditionResourceVersion = Claim is null ? ResourceVersion : null,
            GracePeriodSeconds = IsForced ? 0 : null,
        };
        var isEvicted = DisruptionBudget is not null && await TryEvictAsync(context, options, token);
        if (Claim is not null)
        {
            var observed = new DeleteOptions
            {
                PreconditionUid = Claim.Uid,
                PreconditionResourceVersion = SurvivingCopy is null ? Claim.ResourceVersion : null,
            };
            await context.Kubernetes.DeleteAsync<V1PersistentVolumeClaim>(Namespace, Claim.Name!, observed, token);
        }

        if (!isEvicted)
        {
            await context.Kubernetes.DeleteAsync<V1Pod>(Namespace, Name, options, token);
        }
    }

    /// <summary>Returns why the server's current CLUSTER NODES forbids deleting the pod; null if it does not.</summary>
    string? FindObjection(ClusterNodesTable nodes)
    {
        if (nodes.Myself is not { } myself)
        {
            return $"{Name} does not list itself";
        }

        if (myself.Id != Server!.Id)
        {
            return $"{Name} is another server by now";
        }

        if (!myself.IsMaster)
        {
            return null;
        }

        if (!Server.IsMaster || (Claim is not null && !myself.Slots.IsEmpty))
        {
            return $"{Name} is a master by now";
        }

        return !myself.Slots.IsEmpty && nodes.Nodes.Any(node => node.MasterId == Server.Id && !node.HasFailed)
            ? $"{Name} has a replica by now, which takes over first"
            : null;
    }

    /// <returns>
    /// False if the pod must be deleted instead: it has two budgets, or its budget already counts it as evicted.
    /// </returns>
    async Task<bool> TryEvictAsync(StepContext context, DeleteOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await context.Kubernetes.EvictAsync(Namespace, Name, options, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e)
            when (e.Message.Contains("more than one PodDisruptionBudget", StringComparison.Ordinal))
        {
            return false;
        }
        catch (KubernetesApiException e) when (e.Code == HttpStatusCode.TooManyRequests)
        {
            if (await IsEvictionRecordedAsync(context, cancellationToken))
            {
                return false;
            }

            throw;
        }
    }

    /// <summary>
    /// Whether the budget already lists this pod in <c>disruptedPods</c>. An eviction records that before it deletes
    /// the pod. If the operator dies in between, the budget refuses the next eviction of the same pod.
    /// </summary>
    async Task<bool> IsEvictionRecordedAsync(StepContext context, CancellationToken cancellationToken)
    {
        var budget = await LiveObjects.FindAsync<V1PodDisruptionBudget>(
            context.Kubernetes, new() { NamespaceProperty = Namespace, Name = DisruptionBudget }, cancellationToken);
        return budget?.Status is { DisruptedPods: { } disrupted } status
            && status.CurrentHealthy >= status.DesiredHealthy
            && disrupted.TryGetValue(Name, out var since)
            && context.Time.GetUtcNow() - since < EvictionRecordLifetime;
    }
}
