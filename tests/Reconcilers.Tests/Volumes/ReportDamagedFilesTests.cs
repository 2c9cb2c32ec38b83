using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Tests.Volumes;

public sealed class ReportDamagedFilesTests
{
    const string Master = "orders-0-0";
    const string Replica = "orders-0-1";
    const string Aof = "/data/appendonlydir/appendonly.aof.1.incr.aof";
    const string Nodes = "/data/nodes.conf";
    const string Corrupted = "Unrecoverable error: corrupted cluster config file.";

    static readonly string Id = new GivenServer(0, 0).Id.ToString();

    /// <summary>The end of each message: its remedy.</summary>
    static readonly RuleTable Table = new(view =>
        ReportDamagedFiles.Plan(view).Refusals.Select(refusal => refusal.Message.Split(": ")[^1]))
    {
        { "a last copy has damaged commands", Waits(Stored(0), Master, Aof), Annotate(Id) },
        { "its replica has the keys", Waits(Stored(1), Master, Aof) },
        { "both copies are damaged", Waits(Waits(Stored(1), Master, Aof), Replica, Aof), Annotate(Id) },
        {
            "a repair would not fit", Waits(Stored(0), Master, Aof, StablePhrases.LacksDiskSpace),
            "raise spec.storage.size"
        },
        { "the only shard has lost its table", Waits(Stored(0), Master, Nodes), Annotate($"{Id},1,0-16383") },
        {
            "another shard knows what the table said",
            Waits(Stored(0, shards: 2), Master, Nodes),
            Annotate($"{Id},1,0-8191")
        },
        { "that shard is silent", Waits(Stored(0, shards: 2), Master, Nodes).Silent("orders-1-0") },
        { "the scripts have not had their chance", Crashes(Stored(1), Replica, Corrupted, restarts: 1) },
        { "a server crashes for another reason", Crashes(Stored(1), Replica, "Bad directive") },
        {
            "a replica crashes beside its master",
            Crashes(Stored(1), Replica, Corrupted),
            "kubectl delete pvc data-orders-0-1 -n default --wait=false && kubectl delete pod orders-0-1 -n default"
        },
        {
            "a last copy crashes",
            Crashes(Stored(0), Master, Corrupted),
            "kubectl debug orders-0-0 -n default -it --copy-to=orders-0-0-repair --same-node "
                + "--share-processes=false --profile=restricted --container=redis -- sh"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Advises(string situation) => Table.Check(situation);

    [Fact]
    public void The_operator_gives_up_nothing_that_damaged_files_hold()
    {
        var given = Stored(0).MadeFrom(spec => spec with
        {
            Recovery = spec.Recovery with { LostSlots = Entities.LostSlotsPolicy.Reassign },
        });
        Assert.Empty(StartWithoutData.Plan(Waits(given.Ended(Master), Master, Aof).Build()).Steps);
    }

    [Fact]
    public void Long_last_words_begin_with_a_whole_word()
    {
        var end = new V1ContainerStateTerminated { Message = string.Join(' ', Enumerable.Repeat("initialized", 40)) };
        Assert.StartsWith("... initialized initialized", TerminationLog.Of(end));
    }

    static Given Stored(int replicas, int shards = 1) => Given.Cluster(shards, replicas, storage: "1Gi");

    static string Annotate(string value) =>
        $"kubectl annotate pod {Master} -n default --overwrite slotwise.dev/start-empty={value}";

    static Given Waits(Given given, string pod, string file, string lack = "") => given
        .Server(pod, server => server.WhyNoAnswer = $"{file} is damaged {lack} {StablePhrases.AwaitsRepair}{server.Id}")
        .Pod(pod, seen => seen with { IsAtGate = true });

    static Given Crashes(Given given, string pod, string words, int restarts = 2) => given.Silent(pod)
        .Server(pod, server => server.Container = new V1ContainerStatus
        {
            Name = "redis",
            RestartCount = restarts,
            State = new V1ContainerState { Terminated = new V1ContainerStateTerminated { Message = words } },
        });
}
