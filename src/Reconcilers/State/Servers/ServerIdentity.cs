namespace Slotwise.Reconcilers.State;

/// <summary>
/// The uids of the RedisCluster and the pod to which a server belongs. The start script puts both into the path of the
/// configuration file, which the server reports in <c>INFO server</c>. So the identity is verified on the same
/// connection as all other commands, which detects an IP address that another pod has reused (redis #6174).
/// </summary>
public sealed record ServerIdentity(string ClusterUid, string PodUid)
{
    const string DefaultFile = "redis.conf";
    const string DecisionFilePrefix = "redis-";
    const string GateFile = "gate.conf";
    const string FileExtension = ".conf";

    /// <summary>Reads the identity from INFO. Fails for gate.sh, and for a server that we did not start.</summary>
    public static bool TryRead(RedisInfo info, out ServerIdentity identity, out string reason)
    {
        var parts = Parts(info);
        var isServer = parts is [_, _, var file] && TryReadDecision(file, out _);
        identity = isServer ? new ServerIdentity(parts[0], parts[1]) : new ServerIdentity("", "");
        reason = isServer ? "" : $"the server was started with \"{info.ConfigFile}\", not by Slotwise";
        return isServer;
    }

    /// <summary>Whether the INFO reply is from this pod's gate.sh, which answers until the server starts.</summary>
    public bool IsGate(RedisInfo info) =>
        Parts(info) is [var cluster, var pod, GateFile] && cluster == ClusterUid && pod == PodUid;

    /// <summary>Returns what gate.sh decided before it started this server process.</summary>
    public static StartDecision DecisionOf(RedisInfo info) =>
        Parts(info) is [_, _, var file] && TryReadDecision(file, out var decision) ? decision : StartDecision.Ordinary;

    /// <summary>Splits the config path into cluster uid, pod uid and file name; empty for another path.</summary>
    static string[] Parts(RedisInfo info)
    {
        const string Directory = RedisConfig.RunDirectory + "/";
        return info.ConfigFile.StartsWith(Directory, StringComparison.Ordinal)
            && info.ConfigFile[Directory.Length..].Split('/') is [{ Length: > 0 }, { Length: > 0 }, _] parts
                ? parts
                : [];
    }

    static bool TryReadDecision(string file, out StartDecision decision)
    {
        decision = StartDecision.Ordinary;
        return file == DefaultFile
            || (file.StartsWith(DecisionFilePrefix, StringComparison.Ordinal)
                && file.EndsWith(FileExtension, StringComparison.Ordinal)
                && Enum.TryParse(
                    file[DecisionFilePrefix.Length..^FileExtension.Length], ignoreCase: true, out decision));
    }
}

/// <summary>
/// What gate.sh decided before it started a server. The decision is encoded in the name of the configuration file, so
/// it can be read for as long as the process runs.
/// </summary>
public enum StartDecision
{
    /// <summary>A normal start, in which gate.sh had nothing to decide. The server uses <c>redis.conf</c>.</summary>
    Ordinary,

    /// <summary>A master lost its in-memory data, and another server has taken over its slots.</summary>
    Replaced,

    /// <summary>A master lost its in-memory data and started empty, as no other server had its keys.</summary>
    Emptied,

    /// <summary>A master lost its in-memory data and loaded an older dump, as no server had newer data.</summary>
    Restored,

    /// <summary>
    /// A master lost its in-memory data and was allowed to start empty, although an unreachable replica may have its
    /// keys.
    /// </summary>
    Resigned,
}
