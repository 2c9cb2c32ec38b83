using System.Text;
using Slotwise.Data.History.Archiving;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.History;

/// <summary>A cluster, a store that can fail, and archivers that log in with the operator's rules.</summary>
sealed class ArchiveRig(string server, LocalCluster cluster) : IAsyncDisposable
{
    public static readonly string[] Directives =
    [
        "--cluster-require-full-coverage", "no", "--cluster-allow-replica-migration", "no",
        "--repl-backlog-size", "8mb", "--user", "archiver", "on", ">secret", .. ArchiveUser.Rules.Split(' '),
    ];

    readonly List<RunningArchiver> _started = [];

    public LocalCluster Cluster => cluster;

    public TestStore Files { get; } = new();

    /// <summary>Where archivers reach a single server, if not at its usual port.</summary>
    public RedisEndpoint? Endpoint { get; init; }

    public bool IsStoreAway { get; set; }

    public ArchiveOrders Orders { get; set; } = new();

    public ArchiveLimits Limits { get; set; } = new() { SegmentSeconds = 1, RetryDelay = TimeSpan.FromSeconds(1) };

    public HistoryCatalogue Catalogue => new(Files.Store, default);

    public HistorySummary Outline => Catalogue.List(null, error => throw error).Single().Outline;

    public RestoreSource Source => new(Files.Store, Files.Key) { ReplayHosts = [HostOf(server)] };

    public int Bases => Files.Store.List("", default).Count(file => file.Name.Contains(".base-"));

    public List<DateTimeOffset> Seconds =>
    [
        .. from range in Outline.Ranges
           from second in Enumerable.Range(0, (int)(range.To - range.From).TotalSeconds + 1)
           select range.From.AddSeconds(second),
    ];

    public static async Task<ArchiveRig> StartAsync(
        string server, int shards = 1, int replicas = 0, IStore? store = null)
    {
        var rig = new ArchiveRig(server, await LocalCluster.StartAsync(server, shards, replicas, Directives));
        rig.Files.Store = store ?? rig.Files.Store;
        return rig;
    }

    public static ReplayedMoment Replay(HistoryMoment moment, TestStore files, string server, SlotSet? slots = null) =>
        new MomentReplay(moment, files.Key, [HostOf(server)]) { Choice = new(null, null) { Slots = slots } }
            .Run(default);

    public static Task UntilAsync(Func<bool> holds) => LocalCluster.UntilAsync(() => Task.FromResult(holds()));

    public RunningArchiver Start(IPlatform? ports = null)
    {
        var store = Files.Store is DirectoryStore ? new WatchedStore(Files.Store, FailIfAway) : Files.Store;
        var output = TestContext.Current.TestOutputHelper;
        _started.Add(new RunningArchiver(new Archiver(ListAsync, store, "shop", TestStore.Owner)
        {
            Key = Files.Key,
            Limits = Limits,
            Orders = () => Orders,
            Platform = ports ?? SystemPlatform.Instance,
            Log = line => output?.WriteLine($"{DateTimeOffset.UtcNow:HH:mm:ss.f} {line}"),
        }));
        return _started[^1];
    }

    /// <summary>The names of a second's keys in order, as often as its files have them.</summary>
    public List<string> ReadKeys(DateTimeOffset? time, SlotSet? slots = null) =>
        ReadKeys(time is null ? Files.NewestSecond : Catalogue.Find(time.Value), slots);

    public List<string> ReadKeys(HistoryMoment moment, SlotSet? slots = null)
    {
        using var replayed = Replay(moment, Files, server, slots);
        var keys = new List<string>();
        foreach (var file in replayed.Files)
        {
            file.ReadKeys(reader => Collect(file, reader), null, default);
        }

        Assert.Equal((slots ?? SlotSet.Full).Count, replayed.Files.Sum(file => file.Slots.Count));
        return [.. keys.Order(StringComparer.Ordinal)];

        bool Collect(RdbFile file, Rdb.RdbReader reader)
        {
            for (; reader.NextKey(); reader.SkipValue())
            {
                if (file.Includes(reader.Key, SlotHash.Of(reader.Key)))
                {
                    keys.Add(Encoding.UTF8.GetString(reader.Key));
                }
            }

            return true;
        }
    }

    public async Task RestoreAsync(DateTimeOffset time, LocalCluster target)
    {
        await target.FlushAsync();
        using var replayed = Replay(Catalogue.Find(time), Files, server);
        var result = await new Import(target.ListAsync).RunAsync(replayed.Files, default);
        Assert.Empty(result.Warnings);
    }

    public Task<NodeId> IdAsync(int node) => cluster.Nodes[node].Connection.ExecuteAsync(ClusterCommands.MyId);

    public Task AwaitInfoAsync(int node, Func<RedisInfo, bool> holds) =>
        LocalCluster.UntilAsync(async () => holds(await cluster.InfoAsync(node)));

    public async Task AwaitReplicaAsync(int replica, int master)
    {
        var goal = await cluster.InfoAsync(master);
        await AwaitInfoAsync(replica, info => info.IsMasterLinkUp && info.ReplicaOffset >= goal.MasterOffset);
    }

    public Task AwaitOwnerAsync(int seenBy, SlotSet slots, NodeId owner) => LocalCluster.UntilAsync(async () =>
        (await cluster.Nodes[seenBy].Connection.ExecuteAsync(ClusterCommands.Nodes)).Find(owner) is { } node
        && slots.IsSubsetOf(node.Slots));

    public async ValueTask DisposeAsync()
    {
        foreach (var archiver in _started)
        {
            await archiver.DisposeAsync();
        }

        await cluster.DisposeAsync();
        Files.Dispose();
    }

    public static ProcessHost HostOf(string server) =>
        new(ServerPrograms.Find(server.Split(' ')[0], server.Split(' ')[1]).Server[0]);

    async Task<IReadOnlyList<ServerAddress>> ListAsync(CancellationToken token) =>
    [
        .. from address in await cluster.ListAsync(token)
           select address with { Login = new("archiver", "secret"), Endpoint = Endpoint ?? address.Endpoint },
    ];

    void FailIfAway(int request)
    {
        if (IsStoreAway)
        {
            throw new TransferException(Failure.StoreUnavailable, "the store is away");
        }
    }
}
