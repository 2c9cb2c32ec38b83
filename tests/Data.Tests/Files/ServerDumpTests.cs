using System.Text;
using Slotwise.Data.Comparing;
using Slotwise.Data.Rdb;
using Slotwise.Data.Replays;
using Slotwise.Data.Servers;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Files;

/// <summary>What Redis 8.12 and Valkey 9.2 write. Dumps/README.md lists the keys of the files.</summary>
public sealed class ServerDumpTests : FilesTest
{
    const string Redis = "redis-8.12.rdb";

    static readonly ServerAddress Master = new("master", new("127.0.0.1", 1), Login: null, MemoryLimit: null);

    [Theory]
    [InlineData(Redis, 17, 12)]
    [InlineData("valkey-9.2.rdb", 81, 6)]
    [InlineData("valkey-9.2-lz4.rdb", 81, 6)]
    public void The_base_of_a_replay_keeps_every_value_TTL_and_mark(string name, int version, int keys)
    {
        var converted = new MemoryStream();

        Store.Add(Dump(name)).ReadKeys(Convert, null, default);

        var original = Read(Dump(name));
        Assert.Equal(keys, original.Count);
        Assert.Equal(original, Read(converted.ToArray()));
        Assert.Equal(name == Redis ? ["blessed"] : [], original.Keys.Where(key => original[key].IsBlessed));

        bool Convert(RdbReader reader)
        {
            RdbConversion.Copy(reader, new RdbVersion(version), converted);
            return true;
        }
    }

    [Theory]
    [InlineData(Redis, "set:plain", "set:persisted", true)]
    [InlineData(Redis, "set:packed", "set:table", true)]
    [InlineData(Redis, "set:packed", "set:later", false)]
    [InlineData(Redis, "set:packed", "set:plain", false)]
    [InlineData(Redis, "bitmap:runs", "bitmap:bits", true)]
    [InlineData(Redis, "bitmap:bits", "bitmap:other", false)]
    [InlineData("valkey-9.2.rdb", "paths", "paths:reordered", true)]
    public void Values_compare_by_content_and_not_by_encoding(string name, string one, string other, bool areEqual)
    {
        var keys = Read(Dump(name));

        Assert.Equal(areEqual, keys[one] == keys[other]);
    }

    [Fact]
    public void Members_that_expire_before_the_cutoff_are_not_compared()
    {
        var keys = Read(Dump(Redis), expiryCutoff: Contents.Future + 1000);

        Assert.Equal(keys["set:table"], keys["set:later"]);
        Assert.NotEqual(keys["set:plain"], keys["set:later"]);
    }

    [Fact]
    public async Task An_older_server_gets_what_it_can_hold_and_the_rest_is_named()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var file = Put("dump.rdb", Dump(Redis));
        Choice = new(null, ["set:table"]);
        await RefusesAsync(cluster, file, "set members with TTLs", Failure.UnsupportedData);
        Choice = new(null, ["set:packed"]);
        await RefusesAsync(cluster, file, "set members with TTLs", Failure.UnsupportedData);
        Choice = new(null, ["bitmap:*"]);
        await RefusesAsync(cluster, file, "compressed bitmaps", Failure.UnsupportedData);

        Choice = new(null, ["blessed"]);
        Assert.Equal([BlessMarks.NotKept], (await ImportAsync(cluster, file)).Warnings);
        Assert.Equal($"{Contents.Future}", $"{await cluster.RunAsync("PEXPIRETIME", "blessed")}");

        Choice = new(null, ["set:persisted", "template"]);
        Assert.Empty((await ImportAsync(cluster, file)).Warnings);
        var members = (await cluster.RunAsync("SMEMBERS", "set:persisted")).Items.ToArray();
        Assert.Equal(["7", "a", "b"], members.Select(member => $"{member}").Order());
        Assert.Equal("5", $"{await cluster.RunAsync("HGET", "template", "b")}");
    }

    /// <summary>The replies are those of Redis 8.12 for a new key, an existing one and an expired one.</summary>
    [Theory]
    [InlineData("+OK :1 :1 :0", 0)]
    [InlineData("+OK :1 :0 :1", 1)]
    [InlineData("+OK -ERR_no_such_key -ERR_no_such_key :0", 0)]
    public async Task A_key_and_its_mark_are_written_together_and_a_kept_key_gets_no_mark(string results, int kept)
    {
        var replies = $"+OK +QUEUED +QUEUED +QUEUED +QUEUED *4 {results} +OK ".Replace(" ", "\r\n").Replace('_', ' ');
        var session = new RecordedSession(replies);
        await using var server = new Server(Master, session, SystemPlatform.Instance);
        using var writer = new KeyWriter(new(server, 4096, default), new(17), 0, replaces: false, new SentKeys(16));

        foreach (var times in (KeyTimes[])[new(null, IsBlessed: true), new(null)])
        {
            writer.Begin("key"u8, times, 2);
            writer.Write([0, 0]);
            writer.End(times);
        }

        writer.Drain();

        Assert.Equal(kept, writer.Kept);
        Assert.Matches(
            @"(?s)^MULTI RESTORE (\S+) 0 .* BLESS SET \1 NO-EVICT RENAMENX \1 key UNLINK \1 EXEC RESTORE key 0 ",
            session.SentWords);
    }

    [Theory]
    [InlineData("*1\r\n$8\r\nNO-EVICT", true)]
    [InlineData("*0", false)]
    [InlineData("-ERR no such key", false)]
    public async Task The_reply_to_BLESS_GET_is_read_to_its_end(string reply, bool isBlessed)
    {
        await using var server = new Server(Master, new RecordedSession($"{reply}\r\n:7\r\n"), SystemPlatform.Instance);
        using var connection = new BulkConnection(server, 4096, default);

        Assert.Equal((isBlessed, 7), (BlessMarks.ReadReply(connection), connection.ReadNumber("the next reply")));
    }

    [Fact]
    public async Task A_temporary_server_that_protects_its_cluster_bus_is_started_without_that()
    {
        // As Redis 8.12 does, this refuses cluster mode without the directive, which the real server does not know.
        var script = Put("server.sh", Encoding.ASCII.GetBytes($"""
            #!/bin/sh
            if grep -q '^cluster-enabled yes' "$1" && ! grep -q '^cluster-bus-port-protected-mode no' "$1"; then
                echo 'cluster-bus-port-protected-mode is enabled but tls-cluster is disabled' >&2
                exit 1
            fi
            grep -v '^cluster-bus-port-protected-mode' "$1" > known.conf
            exec {ProgramOf("redis 8.8").Server[0]} known.conf
            """));
        await ShellAsync($"chmod +x {script}");
        var host = new ProcessHost(PathOf(script));

        await Workers.Start(() =>
        {
            var replica = new ReplicaProcess(host, new ReplayLog()) { HasClusterMode = true };
            Assert.False(replica.Run((server, _) => server.IsModuleCommand("SET"), default));
            var log = Aof("SET a 1", "SET b 1", $"TRIMSLOTS RANGES 1 {SlotHash.Of("a")} {SlotHash.Of("a")}");
            var result = new TemporaryServer([host]).Replay("log", file => file.Add(new MemoryStream(log)), default);
            using var dump = result.Dump;
            Assert.Equal(["b"], Read(new BinaryReader(dump).ReadBytes((int)dump.Length)).Keys);
        });
    }

    static byte[] Dump(string name) => File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "Dumps", name));

    Dictionary<string, KeyState> Read(byte[] dump, long expiryCutoff = 0) => Store.Add(dump).ReadKeys(
        reader =>
        {
            var keys = new Dictionary<string, KeyState>();
            while (reader.NextKey())
            {
                var key = new DumpedKey([], reader.Times.Expiry, null) { IsBlessed = reader.Times.IsBlessed };
                keys[Encoding.ASCII.GetString(reader.Key)] =
                    KeyState.Of(key with { Value = reader.Value }, expiryCutoff);
            }

            return keys;
        },
        null,
        default);
}
