using Slotwise.Kubernetes.Stored;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Rollout;
using Slotwise.Reconcilers.Volumes;
using Slotwise.Tools.Plan;

namespace Slotwise.Reconcilers.Tests.Volumes;

public sealed class RewriteAofsTests
{
    const string Pod = "orders-0-0";
    const string Rewrite = "rewrite the append-only file of orders-0-0";
    const string Waits = "waits: RewritingAof";
    const string Refused = "errorstat_MISCONF:count=7";
    const string Begun = "aof_rewrites:3";

    static readonly AofRepair WasFull = new("process", RequestedAt: null, Counts: null);
    static readonly AofRepair JustAsked = new("process", Given.Now.AddSeconds(-5), (7, 2, 500));
    static readonly AofRepair Asked = JustAsked with { RequestedAt = Given.Now.AddMinutes(-2) };

    static readonly RuleTable Table = new(RewriteAofs.Plan)
    {
        { "the volume was never full", Says(null) },
        { "it is full", Full(Says(null)), "record that the volume of orders-0-0 is full", Waits },
        { "it is still full", Full(Says(WasFull, Refused)), Waits },
        { "it has room again", Says(WasFull), Rewrite, Waits },
        { "it was full while nobody looked", Says(null, Refused), Rewrite, Waits },
        { "a later process has read the file", Says(WasFull with { RunId = "earlier" }) },
        { "there is no append-only file", Says(null, Refused, "aof_enabled:0") },
        { "a rewrite runs that may be older than the damage", Says(WasFull, "aof_rewrite_in_progress:1"), Waits },
        {
            "a second file would fill the volume again",
            Says(WasFull, "aof_current_size:700000000", "used_memory_dataset:600000000"),
            Waits
        },
        {
            "the file is large, and the keys are few",
            Says(WasFull, "aof_current_size:700000000", "used_memory_dataset:100000000"),
            Rewrite,
            Waits
        },
        { "the server lacks the memory to fork", Says(WasFull).NearsLimit(Pod), Waits },
        { "the rewrite runs", Says(JustAsked, Refused, Begun, "aof_rewrite_in_progress:1"), Waits },
        { "it has succeeded", Says(JustAsked, Refused, Begun) },
        { "it has just failed", Says(JustAsked, Refused, Begun, "aof_last_bgrewrite_status:err"), Waits },
        { "it failed a while ago", Says(Asked, Refused, Begun, "aof_last_bgrewrite_status:err"), Rewrite, Waits },
        {
            "it was ended for memory, which is no error",
            Says(Asked, Refused, Begun, "aof_base_size:500", "aof_current_size:900"),
            Rewrite,
            Waits
        },
        { "it gave a file of the same size", Says(Asked, Refused, Begun, "aof_base_size:500", "aof_current_size:500") },
        { "the command never arrived", Says(Asked, Refused, "aof_rewrites:2"), Rewrite, Waits },
        { "the volume was full once more", Says(Asked, "errorstat_MISCONF:count=9", Begun), Rewrite, Waits },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Fact]
    public void No_pod_of_the_shard_is_replaced_until_the_rewrite_has_succeeded()
    {
        Assert.Empty(Roll(Says(JustAsked, Refused, Begun, "aof_rewrite_in_progress:1")).Steps);
        Assert.NotEmpty(Roll(Says(JustAsked, Refused, Begun)).Steps);

        static RuleResult Roll(Given given) =>
            ReplaceOutdatedPods.Plan(given.Wants(spec => spec with { Image = "redis:7.0.9" }).Rolled(0).Build());
    }

    [Fact]
    public void A_forecast_goes_on_after_the_rewrite()
    {
        var seen = Says(WasFull).Wants(spec => spec with { Image = "redis:7.0.9" }).Build().Observation;
        var forecast = PlanSimulation.Run(seen, seen.Cluster, refuse: _ => null, mayContinue: () => true);
        Assert.Empty(forecast.RemainingWaits);
    }

    static Given Full(Given given) => given.Server(Pod, server => server.Volume = VolumeLevel.Full);

    static Given Says(AofRepair? note, params string[] info) => Given.Cluster(1, storage: "1Gi")
        .Server(Pod, server =>
        {
            foreach (var field in info.Prepend("aof_enabled:1").Prepend("run_id:process"))
            {
                server.Info[field.Split(':')[0]] = field.Split(':')[1];
            }
        })
        .Pod(Pod, pod => pod with
        {
            Pod = pod.Pod with { Metadata = pod.Pod.Metadata.With(AofRepair.Annotation.To(note)) },
        });
}
