using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Users;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Canaries;

/// <summary>Whatever rules and directives the operator admits, they end no real server, and cut none off.</summary>
[Trait("Needs", "Linux")]
public sealed class RealServerProperties
{
    const int Seed = 39;

    static readonly string[] RuleWords =
    [
        "~*", "~a:*", "%R~a*", "%W~b", "%RW~[a-", "%~x", "%R", "&*", "&news.?", "allkeys", "allchannels", "resetkeys",
        "resetchannels", "allcommands", "nocommands", "clearselectors", "sanitize-payload", "skip-sanitize-payload",
        "+@all", "-@all", "+@read", "-@dangerous", "+@", "+get", "-set", "+config|get", "-config|set", "+config",
        "+select|0", "-select|0", "+debug|sleep", "+acl|list|x", "+|", "db=0", "alldbs", "resetdbs", "(", ")", "()",
    ];

    static readonly string[] Slips =
        ["\"", "'", "\\", "\\x", "|", "(", ")", "%", "%n", ",", "*", "\u007f", "\u00a0", "\u0085", "ü", "\"\"", " "];

    static readonly string[] Numbers =
    [
        "0", "1", "2", "-1", "30", "65536", "1mb", "2147483647", "-2147483648", "4294967296", "9223372036854775807",
        "18446744073709551615",
    ];

    static readonly string[] Texts =
    [
        "", "x", "\"", "%s%n", "0", "1 1", "100", "nan", "127.0.0.2", "panic", "normal 1 1 0", "normal 0 1 0",
        "normal 64kb 64kb 0", "replica 1 1 0", new('x', 5000),
    ];

    static readonly RedisCommand[] Work =
    [
        new("SET", "text", new string('x', 3000), "PX", "20"), new("GET", "text"), new("INCR", "number"),
        new("HSET", "hash", "a", new string('b', 100)), new("RPUSH", "list", "a", new string('b', 9000)),
        new("LPOP", "list", "2"), new("SADD", "set", "1", "x"), new("ZADD", "sorted", "1", "a"),
        new("XADD", "stream", "MAXLEN", "2", "*", "a", "b"), new("PFADD", "count", "a"), new("EVAL", "return 1", "0"),
        new("PUBLISH", "news", "a"), new("DUMP", "hash"), new("UNLINK", "hash"),
    ];

    public static TheoryData<string, string> Servers =>
        new() { { "redis", "7.0" }, { "redis", "8.8" }, { "valkey", "9" } };

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task Admitted_rules_end_no_server_and_can_be_read_from_the_file(string product, string version)
    {
        var file = Path.GetTempFileName();
        await using var server = await StartAsync(product, version, "--aclfile", file);
        await using var connection = await server.ConnectAsync();
        var (random, taken) = (new Random(Seed), 0);
        foreach (var rules in Enumerable.Range(0, 4000).Select(_ => DrawRules(random)).Where(AreAdmitted))
        {
            var user = UserWith(rules);
            if (!(await SurviveAsync(
                connection, rules, ServerCommands.AclSetUser(user.Name, user.SetUserArguments)))[0].IsError)
            {
                taken++;
                await File.WriteAllTextAsync(file, $"{ClientUsers.Unrestricted.Users[0].Line}\n{user.Line}\n");
                var loaded = (await SurviveAsync(connection, rules, new RedisCommand("ACL", "LOAD")))[0];
                Assert.False(loaded.IsError, $"a server takes {rules}, and would not start with it: {loaded}");
            }
        }

        File.Delete(file);
        Assert.InRange(taken, 500, 4000);
    }

    [Theory]
    [InlineData("redis", "8.8", "~* +@read +select|0\"")]
    [InlineData("valkey", "9", "~* +@read +select|0\"")]
    [InlineData("redis", "7.0", "%~cart:* +@read")]
    [InlineData("redis", "7.0", "(+get %)")]
    public async Task The_rules_that_are_refused_do_end_a_server(string product, string version, string rules)
    {
        await using var server = await StartAsync(product, version, "--crash-memcheck-enabled", "no");
        await using var connection = await server.ConnectAsync();
        await connection.ExecuteAsync(ServerCommands.AclSetUser("app", UserWith(rules).SetUserArguments));

        await Assert.ThrowsAnyAsync<RedisConnectionException>(() => connection.ExecuteAsync(ServerCommands.AclList));

        Assert.False(AreAdmitted(rules));
        Assert.True(AreAdmitted("~* +@read +select|0 ~\"quoted\":* %R~cart:* ~%~"));
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public async Task Directives_that_are_admitted_end_no_server_and_cut_none_off(string product, string version)
    {
        await using var server = await StartAsync(product, version);
        await using var peer = await StartAsync(product, version);
        await using var connection = await server.ConnectAsync();
        await connection.ExecuteAsync(new RedisCommand("CLUSTER", "ADDSLOTSRANGE", "0", "16383"));
        await connection.ExecuteAsync(new RedisCommand("CLUSTER", "MEET", "127.0.0.1", peer.Endpoint.Port));
        await Scripts.Tests.Eventually.HoldsAsync("the server serves", async () =>
            (await connection.ExecuteAsync(ClusterCommands.Info)).IsOk ? null : "its state is not ok");
        var defaults = await connection.ExecuteAsync(ServerCommands.ConfigGet("*"));
        var (random, taken) = (new Random(Seed), 0);
        var drawn =
            from directive in defaults.OrderBy(directive => directive.Key, StringComparer.Ordinal)
            from text in DrawValues(random, directive.Value)
            orderby random.Next()
            select (directive.Key, text);
        foreach (var (name, text) in drawn.ToList())
        {
            var line = $"{name} {text}";
            if (Admit(name, text) is { } value
                && !(await SurviveAsync(connection, line, ServerCommands.ConfigSet(name, value)))[0].IsError)
            {
                taken++;
                await using var another = await server.ConnectAsync();
                await SurviveAsync(another, line, Work);
                await SurviveAsync(connection, line, ServerCommands.ConfigSet(name, defaults[name]));
            }
        }

        Assert.InRange(taken, 400, 4000);
    }

    static Task<RedisServer> StartAsync(string product, string version, params string[] arguments) =>
        RedisServer.StartAsync(ServerPrograms.Find(product, version).Server, arguments);

    /// <summary>Sends the commands, and then asks what the operator asks in every pass.</summary>
    static async Task<IReadOnlyList<RespValue>> SurviveAsync(
        RedisConnection connection, string value, params RedisCommand[] commands)
    {
        try
        {
            var replies = await connection.ExecuteAsync(
                [.. commands, ServerCommands.Info("default"), ClusterCommands.Nodes, ServerCommands.AclList]);
            Assert.False(replies.Skip(commands.Length).Any(reply => reply.IsError), $"{value} locks the operator out");
            return replies;
        }
        catch (RedisException e)
        {
            Assert.Fail($"{value} ends a server or cuts it off: {e.Message}");
            throw;
        }
    }

    /// <summary>Rules as people write them, with a slip of the finger in every fourth word.</summary>
    static string DrawRules(Random random) => string.Join(' ', Enumerable.Range(0, random.Next(1, 5)).Select(_ =>
    {
        var word = RuleWords[random.Next(RuleWords.Length)];
        return random.Next(8) switch
        {
            0 => word.Insert(random.Next(word.Length + 1), Slips[random.Next(Slips.Length)]),
            1 => word + Slips[random.Next(Slips.Length)],
            2 => $"({word} {RuleWords[random.Next(RuleWords.Length)]})",
            _ => word,
        };
    }));

    static string[] DrawValues(Random random, string byDefault) =>
        byDefault is "yes" or "no" ? ["yes", "no"]
        : DirectiveValues.ParseBytes(byDefault) is null ? Texts
        : [.. Numbers, $"{random.NextInt64(1L << random.Next(1, 63))}"];

    static AclUser UserWith(string rules) => new("app", ClientUsers.Hash("secret"), rules);

    static bool AreAdmitted(string rules)
    {
        var user = new RedisClusterUser { Name = "app", Rules = rules, PasswordSecrets = [new() { Name = "app" }] };
        return RedisClusterValidation.TryValidate(ClusterWith(spec => spec with { Users = [user] }), out _)
            && NewRules.RefuseFatal(UserWith(rules)) is null;
    }

    /// <summary>The value that a server would be sent; null where the operator refuses it.</summary>
    static string? Admit(string name, string text)
    {
        var cluster = ClusterWith(spec => spec with { Config = new Dictionary<string, IntOrString> { [name] = text } });
        var value = RedisConfig.Directives(cluster, memory: null)[name];
        return RedisClusterValidation.TryValidate(cluster, out _)
            && FatalDirectives.Refuse(cluster.Spec, name, value, maxMemory: 0) is null
                ? value
                : null;
    }

    static RedisCluster ClusterWith(Func<RedisClusterSpec, RedisClusterSpec> change) => new()
    {
        Metadata = new V1ObjectMeta { Name = "orders", NamespaceProperty = "shop" },
        Spec = change(new RedisClusterSpec { Shards = 1, Image = "redis:7.0" }),
    };
}
