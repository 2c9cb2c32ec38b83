using Slotwise.Reconcilers.PodReplacement;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Rollout;

namespace Slotwise.Reconcilers.Tests.PodReplacement;

public sealed class CompactServersTests
{
    const string Master = "orders-0-0";
    const string Replica = "orders-0-1";
    const string Replaces = $"replace {Replica}: its memory is fragmented, and a fresh copy of its keys is compact";

    static readonly RuleTable Table = new(CompactServers.Plan)
    {
        { "the guard asks for nothing", Fragmented(Fragmented(Given.Cluster(3), Master), Replica) },
        { "both servers are due", Due(Given.Cluster(3), Master, Replica), Replaces },
        { "only the replica is due", Due(Given.Cluster(3), Replica), Replaces },
        { "the replica is compact", Due(Given.Cluster(3), Master), $"have {Replica} take over from {Master}" },
        { "the fresh replica is as fragmented as its master", Fragmented(Due(Given.Cluster(3), Master), Replica) },
        { "the master could not fork for the next replica", Due(Given.Cluster(3), Master, Replica).NearsLimit(Master) },
        { "the shard has no replica", Due(Given.Cluster(3, replicas: 0), Master) },
        { "a server of another shard is unreachable", Due(Given.Cluster(3), Replica).Silent("orders-1-1") },
        { "a pod is being deleted", Due(Given.Cluster(3), Replica).Server(Master, pod => pod.IsTerminating = true) },
        {
            "updates are paused",
            Due(Given.Cluster(3), Replica).Wants(spec => spec with { Update = spec.Update with { Paused = true } })
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Fragmented(Given given, string pod) =>
        given.Server(pod, server => server.Info["allocator_frag_bytes"] = $"{100 << 20}");

    static Given Due(Given given, params string[] pods) => pods.Aggregate(given, Fragmented).Observed(seen => seen with
    {
        Memory = MemoryReport.None with { Pressured = [new(0, new(MemoryConsumer.Fragmentation, true), pods)] },
    });
}
