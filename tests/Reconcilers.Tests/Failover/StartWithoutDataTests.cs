using Slotwise.Entities;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Failover;

/// <summary>
/// orders-0-0 restarted without its keys and waits at its gate for its replica, the pod and the host of which are gone.
/// </summary>
public sealed class StartWithoutDataTests
{
    const string Starts = "let orders-0-0 start without its keys";
    const string FromVolume = "let orders-0-0 start from its volume";
    const string Dump = StablePhrases.OffersVolume;
    const string WholeFile = $"{StablePhrases.SuspectsTakeover} {Dump}";

    static readonly RuleTable Table = new(StartWithoutData.Plan)
    {
        { "no server waits at its gate", Given.Cluster(3) },
        { "every copy of the keys is proven gone", AtGate(), Starts },
        { "the host of the replica is there", AtGate(isHostGone: false) },
        { "the host of the replica has reported since the pod was replaced", Replaced(secondsAgo: 61), Starts },
        { "the host of the replica may have failed since the pod was replaced", Replaced(secondsAgo: 59) },
        { "the replica answers", AtGate().Server("orders-0-1", replica => replica.Exists = true) },
        { "the server is not at its gate", AtGate().Pod("orders-0-0", pod => pod with { IsAtGate = false }) },
        { "the server was told to start before", AtGate().Pod("orders-0-0", WithPermission) },
        {
            "the server was a replica",
            AtGate().Server("orders-0-0", server => server.Noted = note => note with { IsMaster = false })
        },
        {
            "another master serves the slots, which the gate notices itself",
            AtGate().Server("orders-0-0", server => server.Slots = SlotSet.Empty)
        },
        { "volumes may be brought back", AtGate(storage: "1Gi") },
        { "the only replica of the only shard hangs", Alone("the keys in memory are lost", storage: null) },
        { "a replica that hangs may have more than the dump", Alone(Dump) },
        {
            "only the gate does not reach the replica",
            Alone(Dump).Server("orders-0-1", replica => (replica.WhyNoAnswer, replica.Info["db0"]) = (null, "keys=1"))
        },
        { "that replica has ended", Alone(Dump).Ended("orders-0-1"), FromVolume },
        { "the file is whole, and nobody took over", Alone(WholeFile), FromVolume },
        { "the replica was asked to take over", Alone(WholeFile).Failover("orders-0-1", "orders-0-0", 300) },
        {
            "the replica took over and ended, but its volume may be brought back",
            Alone(WholeFile).Ended("orders-0-1")
                .Server("orders-0-1", server => server.Noted = note => note with { IsMaster = true })
        },
        {
            "the server has started",
            Given.Cluster(3).Pod("orders-0-0", WithPermission),
            "let orders-0-0 wait at its next start"
        },
        {
            "volumes may be brought back, but lost slots are to be served",
            AtGate(storage: "1Gi").MadeFrom(spec => spec with
            {
                Recovery = new RedisClusterRecovery { LostSlots = LostSlotsPolicy.Reassign },
            }),
            Starts
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given AtGate(string? storage = null, bool isHostGone = true) => Given.Cluster(3, replicas: 1, storage)
        .Ended("orders-0-0")
        .Pod("orders-0-0", pod => pod with { IsAtGate = true })
        .Server("orders-0-1", replica => replica.Exists = false)
        .Host("host-1", host => isHostGone ? null : host);

    static Given Alone(string words, string? storage = "1Gi") => Given.Cluster(1, replicas: 1, storage)
        .Ended("orders-0-0")
        .Pod("orders-0-0", pod => pod with { IsAtGate = true, WhyNoAnswer = $"{words}={new GivenServer(0, 0).Id}" })
        .Silent("orders-0-1");

    /// <summary>The replica's host is there, and another pod has the name of its pod.</summary>
    static Given Replaced(double secondsAgo) => AtGate(isHostGone: false)
        .Silent("orders-0-1")
        .Server("orders-0-1", replica => (replica.Exists, replica.CreatedSecondsAgo) = (true, secondsAgo))
        .Pod("orders-0-1", pod => pod with
        {
            Pod = pod.Pod with
            {
                Metadata = pod.Pod.Metadata with { Uid = "successor" },
                Status = pod.Pod.Status! with { PodIP = "10.0.9.9" },
            },
        });

    static PodObservation WithPermission(PodObservation pod)
    {
        var annotations = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [PodAnnotations.StartEmpty.Name] = new GivenServer(0, 0).Id.ToString(),
        };
        return pod with { Pod = pod.Pod with { Metadata = pod.Pod.Metadata with { Annotations = annotations } } };
    }
}
