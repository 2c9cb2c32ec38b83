using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;

namespace Slotwise.Reconcilers.Status;

/// <summary>
/// The conditions of a cluster. Ready, Reconciling and Stalled follow kstatus, so that Flux and <c>kubectl wait</c>
/// understand them.
/// </summary>
public static class Conditions
{
    public const string Ready = "Ready";
    public const string Reconciling = "Reconciling";
    public const string Stalled = "Stalled";
    public const string SlotsCovered = "SlotsCovered";
    public const string ReplicasInSync = "ReplicasInSync";
    public const string Balanced = "Balanced";
    public const string QuorumSafe = "QuorumSafe";
    public const string Meshed = "Meshed";
    public const string VolumeNearlyFull = "VolumeNearlyFull";
    public const string PasswordRequired = "PasswordRequired";
    public const string Encrypted = "Encrypted";
    public const string CertificateExpiring = "CertificateExpiring";
    public const string Exposed = "Exposed";
    public const string SpecWarning = "SpecWarning";
    public const string BackupOverdue = "BackupOverdue";
    public const string BackupHeld = "BackupHeld";
    public const string Restored = "Restored";
    public const string Following = "Following";
    public const string Promotable = "Promotable";
    public const string ReadOnly = "ReadOnly";
    public const string Skewed = "Skewed";
    public const string Autoscaled = "Autoscaled";

    /// <summary>How many messages a condition quotes before it only counts the others.</summary>
    const int MaxMessages = 3;

    internal static IReadOnlyList<V1Condition> Build(
        ClusterView view,
        Plan plan,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes,
        int readyNodes,
        int wantedNodes)
    {
        List<Refusal> refusals =
        [
            .. plan.Refusals,
            .. from outcome in outcomes.Select(outcome => outcome.Outcome)
               where outcome.Result == StepResult.Refused
               select new Refusal(outcome.Event ?? "Refused", outcome.Message),
        ];

        // kstatus goes by the first of these two that is True, and what only the user can end must count as failed.
        IEnumerable<Condition> work = [JudgeReconciling(view, plan, outcomes), JudgeStalled(refusals)];
        List<Condition> verdicts =
        [
            JudgeReady(view, plan.Waits, refusals, readyNodes, wantedNodes),
            .. refusals.Count > 0 ? work.Reverse() : work,
            JudgeSlots(view),
            JudgeReplicas(view),
            JudgeBalance(view),
            JudgeQuorum(view),
            .. MeshedCondition.Judge(view),
            .. SpecWarnings.Judge(view),
            .. JudgeVolumes(view),
            .. JudgePassword(view),
            .. JudgeTls(view),
            .. BackupConditions.Judge(view),
            .. WriteConditions.Judge(view),
            .. CapacityConditions.Judge(view),
            .. ExposedCondition.Judge(view, outcomes, Find(view, Exposed)),
        ];
        return [.. verdicts.Select(verdict => Stamp(view, verdict))];
    }

    static Condition JudgeReady(
        ClusterView view,
        IReadOnlyList<Wait> waits,
        List<Refusal> refusals,
        int readyNodes,
        int wantedNodes)
    {
        var isServing = readyNodes == wantedNodes
            && view is { IsFormed: true, AllAgreeOnRoles: true }
            && view.Members.All(member => member.Server.Cluster.IsOk)
            && !RestoreState.Of(view).WasClosed
            && !refusals.Exists(refusal => refusal.HidesKeys);
        var progress = Progress.Describe(view);
        if (isServing && progress is null)
        {
            if (waits.FirstOrDefault(wait => wait.HoldsReady) is { } awaited)
            {
                return new(Ready, false, awaited.Reason, $"all slots are served; {awaited.Message}");
            }

            var servers = wantedNodes == 1 ? "the server is"
                : wantedNodes == 2 ? "both servers are"
                : $"all {wantedNodes} servers are";
            var all = $"{servers} ready and all {SlotSet.SlotCount} slots are served";
            return new(Ready, true, "Ready", all);
        }

        var counts = $"{readyNodes} of {Plural.Of(wantedNodes, "server is", "servers are")} ready, "
            + $"{view.ServedSlots.Count} of {SlotSet.SlotCount} slots are served";
        if (view.Spec.Paused)
        {
            return new(Ready, false, "Paused", $"{counts}; nothing is changed while spec.paused is true");
        }

        if (refusals.Count > 0)
        {
            var problems = Join(refusals.Select(refusal => refusal.Message));
            return new(Ready, false, refusals[0].Reason, $"{counts}; {problems}");
        }

        if (isServing && progress is not null)
        {
            return new(Ready, false, progress.Reason, $"{counts}; {progress.Message}");
        }

        return waits.Count > 0
            ? new(Ready, false, waits[0].Reason, $"{counts}; {Join(StartPhase.Of(view, waits).Messages)}")
            : new(Ready, false, view.Observation.WasFormed ? "NotReady" : "Forming", counts);
    }

    static Condition JudgeReconciling(
        ClusterView view,
        Plan plan,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes)
    {
        if (view.Spec.Paused)
        {
            return new(Reconciling, false, "Paused", "nothing is changed while spec.paused is true");
        }

        var progress = Progress.Describe(view);
        var failures = outcomes.Where(outcome => outcome.Outcome.Result == StepResult.Failed);
        var start = StartPhase.Of(view, plan.Waits);
        var steps = start is { Phase: not null, Causes: [] } ? [] : plan.Steps;
        List<string> work =
        [
            .. failures.Select(failure => failure.Outcome.Message),
            .. plan is { Waits: [], Steps: [] } ? [] : start.Messages,
            .. steps.Select(step => step.Description),
        ];
        if (progress is not null)
        {
            work.Insert(0, progress.Message);
        }

        if (work.Count > 0)
        {
            var reason = plan.Waits.Count > 0 ? plan.Waits[0].Reason : progress?.Reason ?? "Working";
            return new(Reconciling, true, reason, Join(work));
        }

        return view.Spec.Update.Paused && RollState.Of(view) is { Reason: { } due } roll
            ? new(
                Reconciling,
                false,
                "UpdatePaused",
                $"{Plural.Of(roll.PodsLeft, "pod is", "pods are")} to be replaced ({due}) "
                + "when spec.update.paused is false")
            : new(Reconciling, false, "Settled", "nothing is left to do");
    }

    static Condition JudgeStalled(List<Refusal> refusals) => refusals.Count == 0
        ? new(Stalled, false, "NotStalled", "no change or repair is rejected")
        : new(Stalled, true, refusals[0].Reason, Join(refusals.Select(refusal => refusal.Message)));

    static Condition JudgeSlots(ClusterView view)
    {
        if (view.IsFormed)
        {
            return new(SlotsCovered, true, "Covered", "every slot has an owner and all servers agree on it");
        }

        var missing = view.ServedSlots.Complement();
        return missing.IsEmpty
            ? new(SlotsCovered, false, "Disagreement", "every slot has an owner, but not all servers agree on it yet")
            : new(SlotsCovered, false, "Uncovered", $"no reachable master serves slots {missing}");
    }

    static Condition JudgeReplicas(ClusterView view)
    {
        var wanted = view.Spec.Shards * view.Spec.ReplicasPerShard;
        var inSync = view.Members.Count(member =>
            member.Shard < view.Spec.Shards
            && member.Ordinal < view.Spec.NodesPerShard
            && !member.Server.IsMaster
            && NodeHealth.IsInSyncWithItsShard(view, member));
        var counts = $"{inSync} of {Plural.Of(wanted, "replica is", "replicas are")} in sync";
        return inSync < wanted
            ? new(ReplicasInSync, false, "OutOfSync", counts)
            : new(ReplicasInSync, true, wanted == 0 ? "NoReplicas" : "InSync", counts);
    }

    static Condition JudgeBalance(ClusterView view)
    {
        if (SlotPlan.Of(view) is { Proposal: { } proposal } plan)
        {
            var key = view.Observation.Key;
            var moves =
                from transfer in proposal.Transfers
                let source = plan.Holders[transfer.From].Shard
                let target = plan.Holders[transfer.To].Shard
                select $"{Plural.Of(transfer.Slots.Count, "slot")} from shard {source} to {target}";
            moves = view.Spec.Rebalance.Measure == RebalanceMeasure.Slots ? moves : ["what slotwise plan shows"];
            return new(
                Balanced,
                false,
                "AwaitingApproval",
                $"to be moved: {Join(moves)}; approve it with "
                + $"kubectl annotate rediscluster.redis.slotwise.dev {key.Name} -n {key.Namespace} "
                + $"--overwrite {RedisClusterAnnotations.ApproveRebalance}={proposal.Id}");
        }

        if (view.Spec.Rebalance.Measure != RebalanceMeasure.Slots)
        {
            return CapacityConditions.JudgeBalance(view);
        }

        // What the shards own now, not what they will own when the moves under way have ended.
        var share = (double)SlotSet.SlotCount / view.Spec.Shards;
        for (var shard = 0; shard < view.Spec.Shards; shard++)
        {
            var slots = view.MasterOf(shard)?.Server.Slots.Count ?? 0;
            if (!SlotBalancer.IsNearShare(slots, share, view.Spec.Rebalance.TolerancePercent))
            {
                return new(
                    Balanced,
                    false,
                    "Unbalanced",
                    $"shard {shard} owns {Plural.Of(slots, "slot")}, the mean is {share:0}");
            }
        }

        return new(Balanced, true, "Balanced", "all shards own their share of the slots");
    }

    static Condition JudgeQuorum(ClusterView view)
    {
        if (view.Spec.Shards < 3)
        {
            return new(
                QuorumSafe,
                false,
                "TooFewShards",
                "with 1 or 2 shards no majority of masters is left to elect a replica when one fails: "
                + "only the operator can fail over");
        }

        var masters = view.Masters.Where(master => !master.Server.Slots.IsEmpty).ToList();
        if (FindMajority(masters, master => master.Pod.Host) is { } host)
        {
            return new(QuorumSafe, false, "OneHost", Describe("node", host));
        }

        // With a single zone there is nothing to spread over.
        var zones = view.Observation.Hosts.Select(known => known.Zone).OfType<string>().Distinct();
        if (zones.Count() > 1 && FindMajority(masters, master => view.Observation.ZoneOf(master.Pod.Host)) is { } zone)
        {
            return new(QuorumSafe, false, "OneZone", Describe("zone", zone));
        }

        var count = Plural.Of(masters.Count, "master");
        return masters.Count < 3
            ? new(QuorumSafe, false, "TooFewMasters", $"slots are served by {count}, too few to elect a replica")
            : new(QuorumSafe, true, "Spread", $"{count}, no node or zone runs a majority of them");

        string Describe(string kind, IGrouping<string, Member> place) =>
            $"{kind} {place.Key} runs "
            + (masters.Count == 1 ? "the only master: " : $"{place.Count()} of {masters.Count} masters: ")
            + "if it fails, no majority is left to elect replicas";
    }

    static IGrouping<string, Member>? FindMajority(List<Member> masters, Func<Member, string?> placeOf) => masters
        .Where(master => placeOf(master) is { Length: > 0 })
        .GroupBy(master => placeOf(master)!, StringComparer.Ordinal)
        .FirstOrDefault(place => place.Count() * 2 > masters.Count);

    /// <summary>
    /// Only thresholds, which a server leaves well below where it reached them: a status must not change with traffic.
    /// </summary>
    static IEnumerable<Condition> JudgeVolumes(ClusterView view)
    {
        if (view.Spec.Storage is not { } storage)
        {
            yield break;
        }

        var full = view.Members.Where(member => member.Server.Volume == VolumeLevel.Full).ToList();
        var nearlyFull = view.Members.Where(member => member.Server.Volume == VolumeLevel.NearlyFull);
        string[] volumes =
        [
            .. from member in full
               select $"the volume of {member} is full "
                   + "(95 % or more, or cannot be written to: nothing is moved there and no pod replaced)",
            .. from member in nearlyFull
               select $"the volume of {member} is nearly full (80 % or more)",
        ];
        if (volumes.Length > 0)
        {
            yield return new(
                VolumeNearlyFull,
                true,
                full.Count > 0 ? "Full" : "NearlyFull",
                $"raise spec.storage.size, which is {storage.Size}: {Join(volumes)}");
            yield break;
        }

        // A full disk may be why a server ended, so the last report stands until all servers answer.
        var before = Find(view, VolumeNearlyFull);
        yield return before is { Status: "True" } && view.Unreachable.Count > 0
            ? new(VolumeNearlyFull, true, before.Reason!, before.Message!)
            : new(VolumeNearlyFull, false, "HasRoom", "every volume has room");
    }

    /// <summary>Whether clients need a password, and until when they can do without the new one.</summary>
    static IEnumerable<Condition> JudgePassword(ClusterView view)
    {
        if (view.Spec.Auth is not { } auth)
        {
            yield break;
        }

        var access = UserState.Of(view);
        var wanted = access.Users.FirstOrDefault(user => user.Name == AclUser.Default);
        var old = access.OldLoginOf(AclUser.Default);
        var end = old is null ? "" : $"{access.EndOf(old):yyyy-MM-dd HH:mm} UTC (spec.auth.gracePeriod)";
        yield return !auth.Enabled
                ? new(PasswordRequired, false, "Disabled", OpenAuth.Explain(view.Spec) ?? OpenAuth.Plain)
            : wanted is null || access.Lacking(wanted).Count > 0
                ? new(PasswordRequired, false, "Pending", "not every server has the password yet")
            : wanted.Login == AclUser.NoPassword && old is not null
                ? new(PasswordRequired, false, "GracePeriod", $"clients are served without a password until {end}")
            : wanted.Login == AclUser.NoPassword
                ? new(PasswordRequired, false, "PasswordMissing", "clients are served without a password")
            : old is not null
                ? new(PasswordRequired, true, "Replaced", $"clients need a password; the old one is valid until {end}")
                : new(PasswordRequired, true, "Required", "clients need the password");
    }

    /// <summary>Whether connections are encrypted, and whether the certificate has to be renewed.</summary>
    static IEnumerable<Condition> JudgeTls(ClusterView view)
    {
        if (view.Spec.Tls is not { } spec)
        {
            yield break;
        }

        var tls = TlsState.Of(view);
        var plain = view.Members.Count(member => !TlsState.IsEncrypted(member) || TlsState.CopiesFromWrongPort(member));
        var clear = view.Members.Count(member => !TlsState.HasOnlyTls(member));
        yield return view.Members.Count == 0
                ? new(Encrypted, false, "Pending", "no server answers")
            : plain > 0
                ? new(Encrypted, false, "Pending", $"{Plural.Of(plain, "server does", "servers do")} not encrypt yet")
            : spec.Mode == TlsMode.Optional
                ? new(Encrypted, true, "Optional", $"clients may use TLS, on port {ClusterPorts.Tls}")
            : clear > 0
                ? new(
                    Encrypted,
                    false,
                    "Pending",
                    $"{Plural.Of(clear, "server still has", "servers still have")} a plain-text port")
                : new(Encrypted, true, "Required", $"clients have to use TLS, on port {ClusterPorts.Tls}");
        if (tls.Certificate is not { } certificate)
        {
            if (tls.Problem is { } problem)
            {
                yield return new(CertificateExpiring, true, problem.Reason, problem.Message);
            }

            yield break;
        }

        var secret = ClusterNames.TlsSecret(view.Observation.Cluster);
        var end = $"the certificate chain expires on {certificate.Until:yyyy-MM-dd HH:mm} UTC";
        yield return certificate.Until - view.Observation.At < (certificate.Until - certificate.From) / 3
            ? new(CertificateExpiring, true, "Expiring", $"{end}: renew it in Secret {secret}")
            : new(CertificateExpiring, false, "Valid", end);
    }

    /// <summary>Keeps the time of the last transition while the condition's status stays the same.</summary>
    static V1Condition Stamp(ClusterView view, Condition verdict)
    {
        var status = verdict.IsTrue ? "True" : "False";
        var before = Find(view, verdict.Type);
        return new V1Condition
        {
            Type = verdict.Type,
            Status = status,
            ObservedGeneration = view.Observation.Cluster.Metadata.Generation,
            LastTransitionTime = before?.Status == status ? before.LastTransitionTime : view.Observation.At,
            Reason = verdict.Reason,
            Message = verdict.Message,
        };
    }

    /// <summary>The condition as it was last reported.</summary>
    static V1Condition? Find(ClusterView view, string type) =>
        view.Observation.Cluster.Status?.Conditions.FirstOrDefault(condition => condition.Type == type);

    internal static string Join(IEnumerable<string> messages)
    {
        var distinct = messages.Distinct(StringComparer.Ordinal).ToList();
        var text = string.Join("; ", distinct.Take(MaxMessages));
        return distinct.Count > MaxMessages ? $"{text}; and {distinct.Count - MaxMessages} more" : text;
    }
}
