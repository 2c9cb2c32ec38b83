using System.Diagnostics;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Objects;

/// <summary>Real servers read our redis.conf and answer CONFIG GET.</summary>
[Trait("Needs", "Linux")]
public sealed class ConfigSyntaxTests
{
    /// <summary>Directives of all versions that take any text.</summary>
    static readonly string[] Texts =
        ["syslog-ident", "bind-source-addr", "server_cpulist", "bio_cpulist", "aof_rewrite_cpulist", "bgsave_cpulist"];

    static readonly string[] Pieces =
    [
        "a", "Z", "7", " ", "  ", "\t", "\"", "'", "\\", "\\x41", "\\n", "#", "$", "$(HOME)", "$$", "%s",
        "ü", "日本", "🙂", "\u00a0", "\u0001", "\u007f", "=", "{}",
    ];

    public static TheoryData<string, string> Servers =>
        new() { { "redis", "7.0" }, { "redis", "8.8" }, { "valkey", "9" } };

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task A_server_reads_every_value_as_it_was_given(string product, string version)
    {
        var random = new Random(20);
        for (var start = 0; start < 12; start++)
        {
            var values = Texts.ToDictionary(name => name, _ => RandomText(random, pieces: 6));

            var readings = await ReadAsync(product, version, new SortedDictionary<string, string>(values));

            Assert.All(values, value => Assert.Equal(value.Value, readings[value.Key]));
        }
    }

    /// <summary>
    /// The operator must recognize its value in the server's words, or it would set it again and again.
    /// </summary>
    [Theory]
    [MemberData(nameof(Servers))]
    public async Task A_value_is_the_same_from_the_file_and_from_CONFIG_SET(string product, string version)
    {
        (string Name, string[] Values)[] given =
        [
            (
                "client-output-buffer-limit",
                ["replica 512mb 64mb 60", "pubsub 1gb 8mb 60 slave 0 0 0", "normal  1k 1kb 5"]
            ),
            ("save", ["900 1  300 10", "", "\"\"", "\"60 1000\""]),
            ("notify-keyspace-events", ["", "'Ex'", "xElKg$", "EKA"]),
            ("latency-tracking-info-percentiles", ["99.9", "50.0 99.99", ""]),
            ("oom-score-adj-values", ["0  200 0800"]),
            ("maxmemory", ["100mb", "1G"]),
            ("maxmemory-clients", ["5%"]),
            ("shutdown-on-sigterm", ["save now"]),
            ("proto-max-bulk-len", ["512mb"]),
        ];
        for (var round = 0; given.Any(directive => round < directive.Values.Length); round++)
        {
            var directives = from directive in given
                             where round < directive.Values.Length
                             select (directive.Name, directive.Values[round]);
            var cluster = Cluster([.. directives]);
            var wanted = RedisConfig.Directives(cluster, memory: null);
            var names = directives.Select(directive => directive.Name).ToArray();
            var fromFile = await ReadAsync(product, version, wanted);
            await using var server = await StartAsync(product, version, new SortedDictionary<string, string>());
            await using var connection = await server.ConnectAsync();
            var values = names.Select(name => KeyValuePair.Create(name, wanted[name]));
            await connection.ExecuteAsync(ServerCommands.ConfigSet(values));
            var fromSet = await connection.ExecuteAsync(ServerCommands.ConfigGet(names));

            Assert.All(names, name => Assert.Equal(fromSet[name], fromFile[name]));
            Assert.All(names, name => Assert.True(
                DirectiveValues.AreEqual(name, wanted[name], fromSet[name]),
                $"{name} {wanted[name]} reads {fromSet[name]}"));
        }
    }

    /// <summary>The first release copied values from the spec without adding quotes.</summary>
    [Theory]
    [InlineData("notify-keyspace-events ", "notify-keyspace-events", "")]
    [InlineData("availability-zone rack 1", "availability-zone", "rack 1")]
    [InlineData("availability-zone \"rack 1\"", "availability-zone", "rack 1")]
    [InlineData("availability-zone 'rack 1'", "availability-zone", "rack 1")]
    [InlineData("save \"\"", "save", "")]
    [InlineData("save 900 1 300 10", "save", "900 1 300 10")]
    [InlineData("syslog-ident it's", "syslog-ident", "it's")]
    [InlineData("syslog-ident \"a\" \"b\"", "syslog-ident", "\"a\" \"b\"")]
    public void Files_of_earlier_releases_are_read(string line, string name, string value)
    {
        var file = $"# Written by Slotwise\n{line}\n\n# Owned by the operator.\nport 1\n";

        Assert.Equal(value, RedisConfig.Parse(file)[name]);
    }

    [Fact]
    public void What_was_written_is_read_again()
    {
        var random = new Random(2);
        for (var round = 0; round < 2000; round++)
        {
            var value = RandomText(random, pieces: 8);

            Assert.Equal(value, ConfigSyntax.Read("syslog-ident", ConfigSyntax.Write("syslog-ident", value)));
        }
    }

    /// <summary>The scripts need to know whether the server keeps an append-only file.</summary>
    [Theory]
    [InlineData("sh", "YES", "yes")]
    [InlineData("sh", "\"yes\"", "yes")]
    [InlineData("busybox sh", "'yes'", "yes", Explicit = true)]
    [InlineData("busybox sh", "No", "no", Explicit = true)]
    public async Task Scripts_read_a_word_as_servers_do(string shell, string given, string word)
    {
        var file = Path.GetTempFileName();
        var config = ConfigMaps.Build(Cluster([("appendonly", given)])).Data!;
        await File.WriteAllTextAsync(file, config[ConfigMaps.RedisConfKey]);
        var script = config[ConfigMaps.QueryScript]
            .Replace("$config/redis.conf", file, StringComparison.Ordinal);
        var start = script.IndexOf("directive() {", StringComparison.Ordinal);
        var function = script[start..script.IndexOf("# cluster-node-timeout", StringComparison.Ordinal)];
        string[] command = [.. shell.Split(' '), "-c", $"{function}directive appendonly"];

        using var process = Process.Start(new ProcessStartInfo("env", command) { RedirectStandardOutput = true })!;

        Assert.Equal($"{word}\n", await process.StandardOutput.ReadToEndAsync());
        File.Delete(file);
    }

    /// <summary>A text of fewer pieces than this.</summary>
    static string RandomText(Random random, int pieces) =>
        string.Concat(random.GetItems(Pieces, random.Next(0, pieces)));

    static async Task<IReadOnlyDictionary<string, string>> ReadAsync(
        string product, string version, IReadOnlyDictionary<string, string> directives)
    {
        await using var server = await StartAsync(product, version, directives);
        await using var connection = await server.ConnectAsync();
        return await connection.ExecuteAsync(ServerCommands.ConfigGet([.. directives.Keys]));
    }

    static async Task<RedisServer> StartAsync(
        string product, string version, IReadOnlyDictionary<string, string> directives)
    {
        // Without the directives that the operator owns: their paths and users exist only in a pod.
        var text = RedisConfig.Render(Cluster([]), directives).Split("# Owned by the operator.")[0];
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, text);
            return await RedisServer.StartAsync(ServerPrograms.Find(product, version).Server, "--include", file);
        }
        finally
        {
            File.Delete(file);
        }
    }

    static RedisCluster Cluster((string Name, string Value)[] config) => new()
    {
        Metadata = new V1ObjectMeta { Name = "orders", NamespaceProperty = "shop", Uid = "1" },
        Spec = new RedisClusterSpec
        {
            Shards = 1,
            Image = "redis:7.0",
            Config = new SortedDictionary<string, IntOrString>(
                config.ToDictionary(directive => directive.Name, directive => new IntOrString(directive.Value))),
        },
    };
}
