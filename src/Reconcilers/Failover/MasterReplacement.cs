using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Decides how one lost master is replaced. A sign that its process has exited is enough for an election (CLUSTER
/// FAILOVER FORCE). A promotion without votes (CLUSTER FAILOVER TAKEOVER) needs proof: otherwise there may be two
/// masters, and the writes to one of them are lost.
/// </summary>
sealed class MasterReplacement(ClusterView view, LostMaster lost, V1StatefulSet set)
{
    readonly FailoverHistory _history = FailoverHistory.Of(set);
    readonly List<Member> _voters = [.. view.Masters.Where(master => !master.Server.Slots.IsEmpty)];
    readonly List<string> _obstacles = [];
    readonly List<Member> _stale = [];

    /// <summary>
    /// A replica that has all the lost master's data, but cannot get votes because of a recent election. It may be
    /// promoted without votes instead.
    /// </summary>
    Member? _unelected;

    /// <summary>
    /// The most up-to-date replica that could replace the lost master, but cannot be elected yet. Replicas with less
    /// data wait for it.
    /// </summary>
    Member? _awaited;

    bool MayTakeOver =>
        view.Spec.Recovery.QuorumLoss == QuorumLossPolicy.Auto
        && lost.Fate.Exit == ExitCertainty.Proven
        && FindUnreachableReplica() is null;

    string Loss => lost.Fate.RanOutOfMemory ? $"{lost.Name} {OomKill.Message}"
        : lost.RestartedEmpty is null ? $"{lost.Name} does not answer ({lost.Fate.Description})"
        : $"{lost.Name} came back without its keys";

    public RuleResult Plan()
    {
        if (PromoteAfterEvenSplit() is { } promotion)
        {
            return promotion;
        }

        if (lost.Fate.Exit == ExitCertainty.Unknown)
        {
            return AwaitElection();
        }

        foreach (var replica in lost.Replicas)
        {
            if (FindObstacle(replica) is { } obstacle)
            {
                _obstacles.Add(obstacle);
                continue;
            }

            if (!CanBeElected(replica))
            {
                return PromoteWithoutMajority(replica);
            }

            if (FindObstacleToElection(replica) is not { } notElected)
            {
                return Promote(replica, FailoverMode.Force);
            }

            _obstacles.Add(notElected);
            _awaited ??= replica;
        }

        // Recent votes block a new election, but a takeover needs none. This avoids a minute of downtime when a master
        // exits right after another election.
        if (_unelected is not null && MayTakeOver && Elections.UntilAttemptExpires(view, _history) is null)
        {
            return Promote(_unelected, FailoverMode.Takeover);
        }

        return _stale.Count == lost.Replicas.Count
            ? PromoteStale(_stale[0])
            : Await("Promoting", $"{Loss}, and no replica can replace it yet: {string.Join(", ", _obstacles)}");
    }

    bool CanBeElected(Member replica) => !lost.HadNoSlot && _voters.Count * 2 > replica.Server.Cluster.Size;

    /// <summary>
    /// Plans a takeover if exactly half of the masters are lost; otherwise returns null. The first one restores a
    /// majority, which elects the other replicas, unless they have been disconnected for too long.
    /// </summary>
    RuleResult? PromoteAfterEvenSplit()
    {
        var replica = lost.Replicas[0];
        var isTooLate = replica.Server.Info.TimeSinceMasterIo
            > Elections.LongestDisconnection(view) + RedisConfig.NodeTimeout(view.Spec);
        var isUnresponsiveOwner = lost is { RestartedEmpty: null, HadNoSlot: false };
        var needsProof = isUnresponsiveOwner && !MayTakeOver && (isTooLate || !CanBeElected(replica));
        if (!needsProof || EvenSplitProof.Of(view) is not { } split)
        {
            return null;
        }

        var isEligible = ReplicaFitness.FindOwnObstacle(view, lost, replica) is null
            && ReplicaFitness.FindMissingData(view, lost, replica) is null;
        return isEligible ? TakeOverUnlessPending(replica, split: split) : null;
    }

    /// <summary>
    /// Leaves a master that may still be running to Redis' own failure detection, which a failure of only the
    /// operator's network cannot mislead.
    /// </summary>
    RuleResult AwaitElection()
    {
        var replica = lost.Replicas[0];
        var size = replica.Server.Cluster.Size;
        var splitHint = EvenSplitProof.Covers(view.Spec, size - _voters.Count, size)
            ? "A replica is promoted once half of the masters have been unreachable for twice cluster-node-timeout. "
            : "";
        return CanBeElected(replica)
            ? Await(
                "AwaitingElection",
                $"{Loss}. If it does not come back, the other masters elect a replica after cluster-node-timeout")
            : Await(
                "AwaitingProof",
                $"{Loss}, and without it no majority can elect a replica. {splitHint}{HowToProceed(replica)}");
    }

    string? FindObstacle(Member replica)
    {
        if (ReplicaFitness.FindObstacle(view, lost, replica) is { } obstacle)
        {
            return obstacle;
        }

        var lack = ReplicaFitness.FindMissingData(view, lost, replica);
        if (lack is not null)
        {
            _stale.Add(replica);
            return lack;
        }

        // Wait for the replica with more data, unless the master restarted empty: replicas then resync from it, and
        // lose their keys, within seconds.
        return lost.RestartedEmpty is null && _awaited is not null && ReplicaFitness.HasLessData(replica, _awaited)
            ? $"{replica} has less data than {_awaited}"
            : null;
    }

    string? FindObstacleToElection(Member replica)
    {
        var size = replica.Server.Cluster.Size;
        var votes = Elections.CountVotes(view, replica, lost.Id);
        if (votes * 2 <= size)
        {
            return $"only {votes} of {Plural.Of(size, "master knows", "masters know")} {replica} as its replica";
        }

        if (lost.RestartedEmpty is null && Elections.WillRequestVotes(view, replica, lost.Id))
        {
            _unelected ??= Elections.IsOverdue(view, replica) ? replica : null;
            return $"{replica} already asks the other masters for votes";
        }

        var rest = Elections.UntilVotersForget(view, _history, lost.Id, canWait: false)
            ?? Elections.UntilCandidateForgets(view, _history, replica, canWait: false);
        if (rest is null)
        {
            return null;
        }

        _unelected ??= replica;
        var seconds = Math.Ceiling(rest.Value.TotalSeconds);
        return $"{replica} may ask for votes in {seconds:0} s: the last failover is recent";
    }

    RuleResult PromoteWithoutMajority(Member replica)
    {
        var noMajority = lost.HadNoSlot
            ? $"{Loss}, it owned no slot for which {replica} could be elected"
            : $"{Loss}, no majority of masters is left to elect {replica}";
        if (view.Spec.Recovery.QuorumLoss == QuorumLossPolicy.Manual)
        {
            return RuleResult.Of([new Refusal(
                "QuorumLost",
                $"{noMajority}, and recovery.quorumLoss is Manual. "
                    + $"Make sure that {lost.Name} does not run any more, then {HowToPromote(replica)}")]);
        }

        if (lost.Fate.Exit != ExitCertainty.Proven)
        {
            return Await(
                "AwaitingProof", $"{noMajority}, and {lost.Name} may still be running. {HowToProceed(replica)}");
        }

        if (FindUnreachableReplica() is { } unreachable)
        {
            return Await(
                "AwaitingProof",
                $"{Loss}. Its replica {unreachable}, and may have newer data than {replica}: bring it back. "
                    + $"To continue without that data, {HowToPromote(replica)}");
        }

        return TakeOverUnlessPending(replica);
    }

    /// <summary>
    /// Promotes a replica, waits or asks the user, when every responsive replica lacks some of the lost master's data.
    /// </summary>
    RuleResult PromoteStale(Member best)
    {
        var lack = string.Join(", ", _obstacles);
        if (lost.ReturningPod?.StartProblem is { } problem)
        {
            return RuleResult.Refuse(
                "StaleReplica",
                $"{Loss}, and {lack}. The volume of {lost.Name} has the keys, but the pod does not start "
                    + $"({problem.Reason}: {problem.Message}): correct that");
        }

        if (lost is { IsStarting: true, IsOverdue: false } or { ReturningPod: not null })
        {
            return Await("AwaitingMaster", $"{Loss}, and {lack}. {lost.Name} is starting with its data: wait for it");
        }

        if (view.Spec.Storage is not null)
        {
            var loss = best.Server.HoldsKeys ? "its last writes are lost" : "all keys of the shard are gone";
            return RuleResult.Of([new Refusal(
                "StaleReplica",
                $"{Loss}, and {lack}. Bring {lost.Name} back with its volume, "
                    + $"or accept that {loss} and {HowToPromote(best)}")]);
        }

        // Without volumes, the replicas hold all the data that can be recovered.
        return MayTakeOver
            ? TakeOverUnlessPending(best, despite: lack)
            : Await("AwaitingProof", $"{Loss}, and {lack}. {HowToProceed(best)}");
    }

    RuleResult TakeOverUnlessPending(Member replica, string? despite = null, EvenSplitProof? split = null) =>
        Elections.UntilAttemptExpires(view, _history) is { } rest
            ? RuleResult.Of(new Wait("Promoting", $"{Loss}, and a replica was asked to replace it a moment ago", rest))
            : Promote(replica, FailoverMode.Takeover, despite, split);

    RuleResult Promote(Member replica, FailoverMode mode, string? despite = null, EvenSplitProof? split = null)
    {
        var history = _history.With(new FailoverEntry(replica.Id, lost.Id, view.Observation.At));
        var setReference = ObjectReference.Of(set);
        return RuleResult.Of([new PromoteReplica(replica.MemberRef, lost.Id, lost.Name, setReference, history, mode)
        {
            RestartedEmpty = lost.RestartedEmpty?.MemberRef,
            MayReturn = lost.IsStarting,
            Trace = lost.Trace,
            IsConnected = ReplicaFitness.IsConnected(lost, replica),
            ExitCutoff = ServerFate.ExitCutoff(view),
            Addresses = lost.RestartedEmpty is null ? lost.Addresses(view) : [],
            BusPort = replica.Server.NodeTable.Find(lost.Id)?.BusPort,
            VoteRequests = mode == FailoverMode.Force ? replica.Server.Cluster.VoteRequestsSent : null,
            ReplicationId = replica.Server.Info.ReplicationId,
            SplitProof = split,
            Fate = split is null ? lost.Fate.Description : "half of the masters are lost, and no longer accept writes",
            RanOutOfMemory = lost.Fate.RanOutOfMemory,
            DataLossRisk = despite,
            IsEmpty = !replica.Server.HoldsKeys,
        }]);
    }

    /// <summary>
    /// Describes an unresponsive replica that may still run and have the most data; null if there is none.
    /// </summary>
    string? FindUnreachableReplica()
    {
        foreach (var id in SurvivingCopies.ReplicasOf(view, lost.Id).Where(id => view.Find(id) is null))
        {
            if (ServerFate.Of(view, id) is { Exit: not ExitCertainty.Proven } fate)
            {
                return $"{ServerTrace.Of(view, id)?.Pod ?? id.ToString()} does not answer ({fate.Description})";
            }
        }

        return null;
    }

    string HowToProceed(Member replica)
    {
        if (lost.ReturningPod is not null && ReplicaFitness.FindMissingData(view, lost, replica) is { } lack)
        {
            return $"Wait for {lost.Name}, whose volume has the keys: {lack}";
        }

        var node = lost.Trace?.NodeName
            ?? view.Observation.Pods.FirstOrDefault(pod => pod.Name == lost.Trace?.Pod)?.NodeName;
        var age = ServerFate.MaxTimeToExit(view).TotalSeconds;
        var wait = lost.Fate.WillBeProven
            ? $"If its node keeps reporting, it is replaced when its new pod is {age:0} s old. "
            : "";
        var taint = string.IsNullOrEmpty(node)
            ? ""
            : $"If node {node} is off for good, delete its Node or run "
                + $"kubectl taint nodes {node} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute "
                + "(either is proof). ";
        return $"{wait}{taint}If you know that {lost.Name} does not run any more, {HowToPromote(replica)}";
    }

    /// <summary>
    /// Returns the kubectl command with which a user can force the promotion. With authentication or TLS, it uses the
    /// probes' script to log in.
    /// </summary>
    string HowToPromote(Member replica)
    {
        const string Command = "CLUSTER FAILOVER TAKEOVER";
        var how = view.Spec is { Auth: null, Tls: null }
            ? $"redis-cli {Command}"
            : $"sh -c '. {RedisConfig.ConfigDirectory}/{ConfigMaps.QueryScript}; "
                + $"echo {Command} | query $POD_IP $data_port'";
        return $"promote {replica} with kubectl exec -n {view.Observation.Key.Namespace} {replica} "
            + $"-c {ClusterNames.RedisContainer} -- {how}";
    }

    /// <summary>
    /// Returns a wait whose requeue delay grows with the master's downtime and the cluster's size. It is short in the
    /// first seconds, when the kubelet is likely to report the master's exit.
    /// </summary>
    RuleResult Await(string reason, string message)
    {
        var downFor = lost.Replicas.Max(replica => replica.Server.Info.MasterLinkDownFor ?? TimeSpan.Zero);
        return RuleResult.Of(new Wait(reason, message, view.IntervalAfter(2 * downFor)));
    }
}
