namespace Slotwise.Simulation.Redis.Server;

/// <summary>A module with one command, which makes keys of one type. Their names begin with that type.</summary>
public sealed record ServerModule(string Name, string Path, string Type)
{
    /// <summary>The images of Redis 8 bring it.</summary>
    public static readonly ServerModule Json = new("ReJSON", "/usr/local/lib/redis/modules/rejson.so", "ReJSON-RL");

    /// <summary>Every image has its file.</summary>
    public static readonly ServerModule Counter = new("counter", "/modules/counter.so", "counter-1");

    public static readonly IReadOnlyList<ServerModule> All = [Json, Counter];

    public string File => System.IO.Path.GetFileName(Path);

    public string Command => $"{Name.ToLowerInvariant()}.set";

    public IReadOnlyList<string> Keys { get; } = [$"{Type}:a", $"{Type}:b", $"{Type}:c"];

    public static string TypeOf(string key) => All.FirstOrDefault(one => one.Keys.Contains(key))?.Type
        ?? (key.EndsWith(":hash", StringComparison.Ordinal) ? "hash" : "string");

    public bool HasKeysOn(ServerProcess server) => Keys.Any(key => server.Data.Keys.TryGet(key, out _));
}
