using Slotwise.Reconcilers.Autoscaling;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Restores.Stages;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Users;
using Slotwise.Reconcilers.WriteAccess;
using Slotwise.Redis;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that only a world with features shows. Each brings such a world.</summary>
static class FeatureMutants
{
    const string ExactRestore = """
        features {"backup":{"store":{"volume":{"claimName":"backups"}}}}
        at 15 restore {"cluster":"orders","from":{"id":"latest"},"mode":"Exact"}
        """;

    public static IEnumerable<Mutant> All =>
    [
        new Mutant("roll during a backup", "running Jobs are overlooked")
        {
            Plan = Seeing(seen => seen with { Jobs = null }),
            Case = WorldWith("""
                features {"backup":{"store":{"volume":{"claimName":"backups"}}}}
                at 15 back-up first unpinned
                at 34 patch-resource {"spec":{"terminationGracePeriodSeconds":80}}
                """),
        },
        new Mutant("report a change before it is complete", "Ready names the newest generation whatever is left to do")
        {
            Plan = plan => view => plan(view) with { Healing = Plan.Empty },
            Case = WorldWith("""
                at 15 patch-resource {"spec":{"config":{"maxmemory-polcy":"allkeys-lru"}}}
                """),
        },
        new Mutant("take half a restore for old keys", "the marks and the Job of a restore are overlooked")
        {
            Plan = Seeing(seen =>
                seen.RestoreMarkers is [_, ..]
                    ? seen with { RestoreMarkers = [], Jobs = new([], "slotwise:1") }
                    : seen),
            Case = WorldWith("""features {"restoreFrom":{"backup":"earlier"}}"""),
        },
        new Mutant("restore while clients read", "an approved exact restore goes straight to its writing")
        {
            Plan = WithRow(RestoreStage.AwaitingApproval, RestoreTrigger.ApprovedExact, RestoreStage.Writing),
            Case = WorldWith(ExactRestore),
        },
        new Mutant("open after a cancelled restore", "the marks of an exact restore are overlooked")
        {
            Plan = Seeing(seen => seen.PartlyRestored is null ? seen : seen with { PartlyRestored = [] }),
            Case = WorldWith($"{ExactRestore}\nat 15 annotate accept-half-restore"),
        },
        new Mutant("open a standby that keeps up", "a follower that streams counts as promoted")
        {
            Plan = Seeing(seen => seen.Follower.Report is { Phase: FollowPhase.Streaming } report
                ? seen with { Follower = seen.Follower with { Report = report with { Phase = FollowPhase.Promoted } } }
                : seen),
            Case = WorldWith("""
                features {"follow":{"address":"old:6379"}}
                at 45 patch-resource {"spec":{"follow":{"promote":"CloseSource"}}}
                """),
        },
        new Mutant("open a module on its first server", "users are set without regard to modules that others lack")
        {
            Plan = Changing(plan => plan with
            {
                Steps = [.. plan.Steps.Select(step => step is SetUsers users ? users with { Denied = [] } : step)],
            }),
            Case = WorldWith("""
                features {}
                at 15 patch-resource {"spec":{"modules":{"load":[{"path":"/modules/counter.so"}]}}}
                at 15 use-modules 90s
                """),
        },
        new Mutant("never scale by itself", "the decisions of autoscaling are dropped")
        {
            Plan = Changing(plan =>
                plan with { Steps = [.. plan.Steps.Where(step => step is not RecordShardCount { Reason: not null })] }),
            Case = WorldWith("""
                features {"resources":{"limits":{"memory":"256Mi"}},"autoscaling":{"minShards":1,"maxShards":2}}
                at 15 use-cpu 95
                """),
        },
    ];

    /// <summary>One shard with a replica.</summary>
    public static Scenario WorldWith(string lines) => ScenarioText.Read(
        $"seed 1\ncluster 1 shards 1 replicas memory redis:7.0 5000ms\nclients 4 keys 400ms\n{lines}");

    static Func<Func<ClusterView, Plan>, Func<ClusterView, Plan>> Seeing(
        Func<ClusterObservation, ClusterObservation> change) =>
        plan => view => plan(new ClusterView(change(view.Observation), view.Cache));

    static Func<Func<ClusterView, Plan>, Func<ClusterView, Plan>> WithRow(
        RestoreStage from, RestoreTrigger on, RestoreStage to) => plan => view =>
    {
        var rows = RestoreMachine.Standard.Transitions
            .Select(row => (row.From, row.On) == (from, on) ? (from, on, to) : row);
        var own = new ClusterView(view.Observation, view.Cache);
        own.GetOrCompute(nameof(WriteState), seen => new WriteState(seen, new([.. rows])));
        return plan(own);
    };

    static Func<Func<ClusterView, Plan>, Func<ClusterView, Plan>> Changing(Func<Plan, Plan> change) =>
        plan => view => change(plan(view));
}
