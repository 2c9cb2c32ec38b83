using System.Diagnostics;
using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using Slotwise.Redis.Tests;
using Slotwise.Redis.Tests.SlotMoves;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Objects;

/// <summary>The ACL file on real servers: it allows what the operator and the servers send, and no more.</summary>
[Trait("Needs", "Linux")]
public sealed class RightsTests : IDisposable
{
    const string Library = "#!lua name=numbers\nredis.register_function('one', function() return 1 end)";

    static readonly RedisCredentials Operator = new(Credentials.OperatorUser, "password-of-the-operator");
    static readonly RedisCredentials Replication = new(Credentials.ReplicationUser, "password-of-the-replicas");
    static readonly RedisCredentials Exporter = new(Credentials.ExporterUser, "password-of-the-exporters");
    static readonly SlotSet Some = SlotSet.FromRange(0, 300);

    readonly string _file = Path.GetTempFileName();

    [Theory]
    [MemberData(nameof(MovingCluster.Servers), MemberType = typeof(MovingCluster))]
    public async Task The_operator_may_do_all_that_it_does(string product, string version)
    {
        await using var cluster = await StartAsync(product, version);
        await using var user = await cluster.ConnectAsync(0);
        await user.ExecuteAsync(new RedisCommand("FUNCTION", "LOAD", Library));
        var source = await cluster.EndAsync(0, Operator);
        await using var giver = source.Session;
        var target = await cluster.EndAsync(1, Operator);
        await using var taker = target.Session;

        RedisCommand[] questions =
        [
            ServerCommands.Ping,
            ServerCommands.Info("server", "memory"),
            ClusterCommands.Info,
            ClusterCommands.Nodes,
            SlotJobCommands.Method,
            ServerCommands.ConfigGet("cluster-node-timeout"),
            ServerCommands.ConfigSet("cluster-node-timeout", "2500"),
            ServerCommands.FunctionLibraryCount,
            new RedisCommand("MULTI"),
            new RedisCommand("EXEC"),
            ServerCommands.AclList,
            ServerCommands.AclSetUser("app", ["reset", "on", "~*"]),
            ServerCommands.AclDeleteUsers(["app"]),
            ServerCommands.FunctionDump,
        ];
        var replies = await giver.ExecuteAsync(questions, TimeSpan.FromSeconds(5), default);
        Assert.All(replies, reply => Assert.False(reply.IsError, reply.ErrorText));
        var restore = ServerCommands.FunctionRestore(ServerCommands.FunctionDump.Read(replies[^1]));
        var restored = await taker.ExecuteAsync([restore], TimeSpan.FromSeconds(5), default);
        Assert.Equal(RespValue.Ok, restored[0]);
    }

    [Theory]
    [MemberData(nameof(MovingCluster.Servers), MemberType = typeof(MovingCluster))]
    public async Task Neither_user_may_do_what_it_does_not_need(string product, string version)
    {
        await using var cluster = await StartAsync(product, version);
        string[] ofBoth = ["GET a", "KEYS *", "FLUSHALL", "SHUTDOWN", "CLUSTER RESET"];
        string[] ofReplication = ["DUMP a", "CONFIG GET *", "ACL LIST", "CLUSTER NODES", "CLUSTER GETKEYSINSLOT 0 1"];

        await AssertRefusedAsync(Operator, [.. ofBoth, "SET a b", "SYNC"]);
        await AssertRefusedAsync(Replication, [.. ofBoth, .. ofReplication, "CLUSTER LINKS"]);

        async Task AssertRefusedAsync(RedisCredentials user, string[] lines)
        {
            await using var server = await cluster.ConnectAsync(0, user);
            var replies = await server.ExecuteAsync([.. lines.Select(line => new RedisCommand([.. line.Split(' ')]))]);
            Assert.All(replies, reply => Assert.Equal("NOPERM", reply.ErrorCode));
        }
    }

    [Theory]
    [MemberData(nameof(MovingCluster.Servers), MemberType = typeof(MovingCluster))]
    public async Task The_exporter_may_read_figures_and_nothing_else(string product, string version)
    {
        await using var cluster = await StartAsync(product, version);
        string[] allowed = ["INFO ALL", "CLUSTER INFO", "LATENCY LATEST", "LATENCY HISTOGRAM", "SLOWLOG LEN", "CLIENT SETNAME redis_exporter"];
        string[] refused =
        [
            "GET a", "SET a b", "SCAN 0", "RANDOMKEY", "CLUSTER GETKEYSINSLOT 0 1", "EVAL return 0", "SUBSCRIBE a", "MONITOR", "SYNC",
            "CONFIG GET *", "ACL LIST", "SLOWLOG GET", "CLIENT LIST", "SLOWLOG RESET", "LATENCY RESET", "CLIENT PAUSE 1", "CLUSTER FAILOVER",
        ];
        await using var server = await cluster.ConnectAsync(0, Exporter);

        var replies = await server.ExecuteAsync([.. allowed.Concat(refused).Select(line => new RedisCommand([.. line.Split(' ')]))]);

        Assert.All(replies.Take(allowed.Length), reply => Assert.False(reply.IsError, reply.ErrorText));
        Assert.All(replies.Skip(allowed.Length), reply => Assert.Equal("NOPERM", reply.ErrorCode));
    }

    /// <summary>Otherwise the operator would set the user again in every pass.</summary>
    [Theory]
    [MemberData(nameof(MovingCluster.Servers), MemberType = typeof(MovingCluster))]
    public async Task Every_server_reports_the_same_rules_in_the_same_way(string product, string version)
    {
        await using var cluster = await StartAsync(product, version);
        var password = ClientUsers.Hash("secret");
        AclUser[] users =
        [
            new("app", password, "~orders:* %R~shared:* &news:* +@read +@write -keys (~queue:* +@list)"),
            new(AclUser.Default, password, AclUser.AllRules),
            .. Credentials.SystemUsers(Operator.Password, Replication.Password),
            .. Credentials.OptionalUser(Credentials.ExporterUser, Exporter.Password),
        ];
        foreach (var user in users)
        {
            var readings = ReportedRules.Of(null);
            foreach (var index in (int[])[0, 1, 0])
            {
                await using var server = await cluster.ConnectAsync(index, Operator);
                await server.ExecuteAsync(ServerCommands.AclSetUser(user.Name, user.SetUserArguments));
                var lines = await server.ExecuteAsync(ServerCommands.AclList);
                var reported = lines.Select(AclUser.Parse).Single(other => other!.Name == user.Name)!;
                Assert.Equal(user.Login, reported.Login);
                Assert.True(readings.ByUser.Count == 0 || readings.AreSame(user, reported), string.Join('\n', lines));
                readings = readings.With(user, reported);
            }
        }
    }

    [Theory]
    [MemberData(nameof(MovingCluster.Servers), MemberType = typeof(MovingCluster))]
    public async Task Keys_of_every_type_may_be_moved_and_compared(string product, string version)
    {
        await using var cluster = await StartAsync(product, version);
        await using var user = await cluster.ConnectAsync(0);
        await using var receiver = await cluster.ConnectAsync(1);
        var keys = await KeysOfEveryType.WriteAsync(user, Some);

        // The target already has copies that are stored in another way, so that the mover compares contents, not only
        // dumps.
        await receiver.ExecuteAsync([.. Some.Select(slot => ClusterCommands.SetSlotImporting(slot, cluster.Ids[0]))]);
        foreach (var name in KeysOfEveryType.NamesIn(Some).Take(40))
        {
            var dump = await user.ExecuteAsync(new RedisCommand("DUMP", name));
            var restore = new RedisCommand("RESTORE", name, 0, dump.AsMemory());
            await receiver.ExecuteAsync([new RedisCommand("ASKING"), restore]);
        }

        var result = await MoveAsync(cluster, new SetSlotMover(TimeProvider.System));
        for (var start = Stopwatch.StartNew(); result.Moved != Some && start.Elapsed < TimeSpan.FromSeconds(30);)
        {
            Assert.Empty(result.Obstacles);
            result = await MoveAsync(cluster, new SetSlotMover(TimeProvider.System));
        }

        await cluster.AssertOwnerAsync(1, 0, Some);
        await keys.AssertAsync(receiver);
    }

    [Fact]
    public async Task Valkey_may_migrate_slots_on_its_own()
    {
        await using var cluster = await StartAsync(
            "valkey", "9", "--masteruser", Replication.User, "--masterauth", Replication.Password);
        await using var user = await cluster.ConnectAsync(0);
        await using var receiver = await cluster.ConnectAsync(1);
        Assert.Equal(SlotMoveMethod.ValkeyJob, await user.ExecuteAsync(SlotJobCommands.Method));
        var keys = await KeysOfEveryType.WriteAsync(user, Some);

        var result = await MoveAsync(cluster, new NativeSlotMover(SlotMoveMethod.ValkeyJob, TimeProvider.System));

        Assert.Equal(Some, result.Started);
        await using var session = await cluster.ConnectAsync(0, Operator);
        var job = await LastJobAsync(session);
        Assert.Equal((SlotMoveJobState.Done, true, Some), (job.State, job.IsExport, job.Slots));
        Assert.Equal((cluster.Ids[0], cluster.Ids[1]), (job.Source, job.Target));
        await keys.AssertAsync(receiver);
        var cancelled = await session.ExecuteAsync([SlotJobCommands.CancelValkeyJobs]);
        Assert.Contains("No migrations ongoing", cancelled[0].ErrorText, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("redis", "7.0", "")]
    [InlineData("redis", "7.0", "a.so Open")]
    [InlineData("valkey", "9", "a.so Open")]
    public async Task Users_of_a_closed_cluster_read_and_do_not_write(string product, string version, string modules)
    {
        string[] rules = [AclUser.AllRules, "allkeys allcommands", "(~k +@all)", "%R~k +@all (%W~k +set) (+@all %W~k)"];
        var users = rules.Select((text, index) => new AclUser($"user{index}", AclUser.NoPassword, text)).ToList();
        var clients = new ClientUsers([.. ClientUsers.Unrestricted.Users, .. users], [])
        {
            Writes = new() { IsReadOnly = true, IsHandedOver = true },
            Modules = new(modules),
        };
        var secret = Credentials.BuildSecret(Given.Cluster(1).Build().Observation.Cluster, "a", "b", clients);
        await File.WriteAllBytesAsync(_file, secret.Data![CredentialKeys.AclFile.Name]);
        await using var server = await RedisServer.StartAsync(
            ServerPrograms.Find(product, version).Server, "--aclfile", _file, "--cluster-enabled", "no");

        foreach (var user in clients.Users)
        {
            await using var client = await server.ConnectAsync(new(user.Name, "any"));
            var replies = await client.ExecuteAsync(
                [new("GET", "k"), new("SET", "k", 1), new("FLUSHALL"), new("EVAL", "redis.call('set', 'k', 1)", 0)]);
            Assert.Equal([false, true, true, true], replies.Select(reply => reply.IsError));
        }

        Assert.Equal(clients.Users, ClientUsers.Read(secret)!.Users);
    }

    public void Dispose() => File.Delete(_file);

    static async Task<SlotMoveJob> LastJobAsync(RedisConnection session)
    {
        for (var start = Stopwatch.StartNew(); ; await Task.Delay(20))
        {
            var job = Assert.Single(await session.ExecuteAsync(SlotJobCommands.ValkeyJobs));
            if (job.State != SlotMoveJobState.InProgress)
            {
                return job;
            }

            Assert.True(start.Elapsed < TimeSpan.FromSeconds(30), $"the job is still {job.Message} after 30 s");
        }
    }

    static async Task<SlotMoveResult> MoveAsync(MovingCluster cluster, ISlotMover mover)
    {
        var source = await cluster.EndAsync(0, Operator);
        await using var giver = source.Session;
        var target = await cluster.EndAsync(1, Operator);
        await using var taker = target.Session;
        var move = new SlotMove
        {
            Source = source,
            Target = target,
            Slots = Some,
            Credentials = Replication,
            MaxStall = TimeSpan.FromSeconds(4),
            TimeBudget = TimeSpan.FromSeconds(30),
        };
        return await mover.MoveAsync(move, default);
    }

    async Task<MovingCluster> StartAsync(string product, string version, params string[] arguments)
    {
        var cluster = new RedisCluster
        {
            Metadata = new V1ObjectMeta { Name = "orders", NamespaceProperty = "default" },
            Spec = new RedisClusterSpec { Shards = 3, Image = "redis:7.0" },
        };
        var secret = Credentials.BuildSecret(cluster, Operator.Password, Replication.Password, optional: (Credentials.ExporterUser, Exporter.Password));
        await File.WriteAllTextAsync(_file, Encoding.UTF8.GetString(secret.Data![CredentialKeys.AclFile.Name]));
        return await MovingCluster.StartAsync(product, version, 2, ["--aclfile", _file, .. arguments]);
    }
}
