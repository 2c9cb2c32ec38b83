using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>Saves min-replicas-to-write to a source's config file, so it stays read-only after a restart.</summary>
static class ConfigRewrite
{
    public static readonly RedisCommand Command = new("CONFIG", "REWRITE");

    static readonly string[] BuiltInModules = ["lua", "vectorset"];

    /// <summary>Returns why CONFIG REWRITE cannot be used on a server, or null if it is worth trying.</summary>
    public static string? FindObstacle(Server server) => server.Info switch
    {
        { ConfigFile: "" } => "it has no configuration file",
        var info when info.Modules.Except(BuiltInModules).Any() =>
            "a rewritten file may load its modules twice, and stop its next start",
        _ => null,
    };

    /// <summary>
    /// Formats the warning that CONFIG REWRITE did not save a source server's write block, so a restart would lift it.
    /// Returns null if no cause is given.
    /// </summary>
    public static string? DescribeFailure(Server server, string? why) => why is [_, ..]
        ? $"{server} would take writes again after a restart ({why}): let CONFIG REWRITE work there"
        : null;
}
