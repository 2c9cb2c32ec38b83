using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Clients;

/// <summary>A client library, and the command that starts our application of it. <c>build/clients.sh</c> brings what the command needs.</summary>
/// <param name="Name">Of its folder here, and of its page in docs/clients.</param>
sealed record ClientLibrary(string Name, params string[] Command)
{
    public static readonly string Sources = Path.Combine(Repository.Root, "tests/EndToEnd/Clients");

    public static readonly string Built = Path.Combine(Repository.Root, "dist/clients");

    public static IReadOnlyList<ClientLibrary> All { get; } =
    [
        new("redis-py", $"{Built}/redis-py/bin/python", "-B", $"{Sources}/redis-py/application.py"),
        new("ioredis", "env", $"NODE_PATH={Built}/ioredis/node_modules", $"{Built}/ioredis/node", $"{Sources}/ioredis/application.js"),
        new("go-redis", $"{Built}/go-redis"),

        // Java's second compiler would take the processors from the servers.
        new("jedis", "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", $"@{Built}/jedis/arguments", "Application"),
        new("stackexchange", Path.Combine(AppContext.BaseDirectory, "Slotwise.StackExchangeApplication")) { User = TestCluster.DotNetApplication },
    ];

    public string User { get; init; } = TestCluster.Application;

    /// <summary>The command that runs the first code block of its page, which sets the key <c>hello</c>.</summary>
    public string[] StartCommand => Name switch
    {
        "redis-py" => [.. Command[..^1], $"{Sources}/redis-py/start.py"],
        "ioredis" => [.. Command[..^1], $"{Sources}/ioredis/start.js"],
        "go-redis" => [$"{Built}/go-redis-start"],
        "jedis" => [.. Command[..^1], "Start"],
        _ => [.. Command, "start"],
    };

    /// <summary>Jedis needs Maven Central, which not every machine reaches.</summary>
    public bool IsMissing => Name == "jedis" && !File.Exists($"{Built}/jedis/arguments");

    public static ClientLibrary Named(string name) => All.Single(library => library.Name == name);
}
