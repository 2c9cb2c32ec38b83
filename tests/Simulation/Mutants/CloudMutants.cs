using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that give a zone or a disk up too early.</summary>
static class CloudMutants
{
    public static IEnumerable<Mutant> All =>
    [
        new Mutant("promote over a half that still writes", "a silent half is replaced before its writes stop")
        {
            Plan = plan => view => Add(plan(view), PromoteAtOnce(view)),
            Case = World(
                "4 shards 1 replicas memory",
                "{}",
                "at 20 cut-host 0 12s\nat 50 cut-host 1 12s\nat 80 cut-host 2 12s"),
        },
        new Mutant("replace a lost volume without a copy", "a volume is deleted as soon as no node can mount it")
        {
            Plan = plan => view => Add(plan(view), RenewAll(view)),
            Case = World(
                "1 shards 0 replicas volumes",
                """{"storage":{"storageClassName":"local"}}""",
                "at 20 remove-host 0 200s\nat 20 remove-host 1 200s\nat 20 remove-host 2 200s"),
        },
    ];

    static Plan Add(Plan plan, IEnumerable<IStep> steps) => plan with { Steps = [.. plan.Steps, .. steps] };

    static IEnumerable<IStep> PromoteAtOnce(ClusterView view) =>
        from lost in LostMaster.Find(view) is [var first, _] ? [first] : Array.Empty<LostMaster>()
        let set = view.StatefulSet(lost.Shard)!
        let history = FailoverHistory.Of(set).With(new(lost.Replicas[0].Id, lost.Id, view.Observation.At))
        select new PromoteReplica(
            lost.Replicas[0].MemberRef, lost.Id, lost.Name, ObjectReference.Of(set), history, FailoverMode.Takeover)
        {
            Fate = "is silent",
            Addresses = lost.Addresses(view),
            SplitProof = new EvenSplitProof([], [], [], TimeSpan.Zero, view.Observation.At, []),
            ReplicationId = lost.Replicas[0].Server.Info.ReplicationId,
        };

    static IEnumerable<IStep> RenewAll(ClusterView view) =>
        from shard in RolloutState.Of(view).Shards
        from renewal in shard.VolumeReplacements
        let pod = renewal.Pod
        select new ReplacePod(view.Observation.Key.Namespace, pod.Name, pod.Uid, null, Server: null, renewal.Reason)
        {
            Claim = renewal.Claim?.Metadata,
        };

    static Scenario World(string cluster, string features, string incidents) => ScenarioText.Read(
        $"seed 1\ncluster {cluster} redis:7.0 15000ms\nclients 8 keys 400ms\nfeatures {features}\n{incidents}");
}
