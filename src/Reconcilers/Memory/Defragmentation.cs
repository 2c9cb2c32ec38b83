using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Enables <c>activedefrag</c> on one server once it is needed. The setting then stays on, and is idle below its
/// thresholds. It cannot be in redis.conf, as a build without the bundled jemalloc would not start. A server
/// that it is known to crash does not get it, and is compacted by a fresh copy instead.
/// </summary>
public sealed class Defragmentation
{
    public const string Directive = "activedefrag";

    /// <summary>
    /// The delay before CONFIG SET activedefrag is repeated, in case it was lost. A build without defragmentation just
    /// rejects it.
    /// </summary>
    static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The guard's CPU limits for defragmentation, and the servers' defaults. The guard's values also show that it was
    /// the guard that enabled defragmentation, even in an earlier operator process.
    /// </summary>
    static readonly (string Name, string Ours, string Default)[] CpuLimits =
        [("active-defrag-cycle-min", "5", "1"), ("active-defrag-cycle-max", "50", "25")];

    (string Process, MemoryLevels Levels, TimeSpan At)? _lastRequest;

    /// <summary>The directives that the guard must read from a server.</summary>
    public static IEnumerable<string> Directives => CpuLimits.Select(limit => limit.Name).Prepend(Directive);

    public static bool IsOn(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault(Directive) == "yes";

    /// <summary>
    /// Returns the settings that disable the guard's own defragmentation where it could crash the server; otherwise
    /// empty. What the user has enabled stays, whether by the spec or by CONFIG SET.
    /// </summary>
    public static List<KeyValuePair<string, string>> DisableIfUnsafe(
        MemoryTracker server, IReadOnlyCollection<string> userDirectives)
    {
        var limits = Array.FindAll(CpuLimits, limit => !userDirectives.Contains(limit.Name));
        var isOurs = IsOn(server.Settings) && !userDirectives.Contains(Directive)
            && limits.All(limit => server.Settings.GetValueOrDefault(limit.Name) == limit.Ours);
        return isOurs && KnownBugs.FindDefragmentationCrash(server.Info) is not null
            ? [new(Directive, "no"), .. limits.Select(limit => KeyValuePair.Create(limit.Name, limit.Default))]
            : [];
    }

    /// <summary>Returns the settings to send with CONFIG SET now; empty if no change is due.</summary>
    /// <param name="userDirectives">The directives set in spec.config, which are never overridden.</param>
    public List<KeyValuePair<string, string>> Advance(
        MemoryTracker server, MemoryLevels levels, IReadOnlyCollection<string> userDirectives)
    {
        var (use, now, isOn) = (server.Use, server.AnsweredAt!.Value, IsOn(server.Settings));
        var isNeeded = use.Fragmentation >= levels.DefragmentFrom && levels.WouldNeed(use, use.Fragmentation);
        var wasRequested = _lastRequest is var (process, former, at) && process == use.Info.RunId && former == levels
            && (isOn || now - at < RetryAfter);
        if (!isNeeded || wasRequested || (!isOn && userDirectives.Contains(Directive))
            || KnownBugs.FindDefragmentationCrash(use.Info) is not null)
        {
            return [];
        }

        _lastRequest = (use.Info.RunId, levels, now);
        return [.. SettingsFor(levels).Where(setting => !userDirectives.Contains(setting.Key))];
    }

    /// <summary>Returns defragmentation settings that are scaled to the server's headroom.</summary>
    /// <remarks>The defaults start at 100 MB, and reach 25% of a CPU only at 100% fragmentation.</remarks>
    static KeyValuePair<string, string>[] SettingsFor(MemoryLevels levels)
    {
        // Defragmentation uses its maximum CPU at the fragmentation at which the operator would start to evict keys.
        var lower = Math.Clamp(levels.DefragmentFrom * 100 / levels.MaxMemory, 1, 10);
        var upper = Math.Clamp((levels.EvictFrom - levels.FullUsage) * 100 / levels.MaxMemory, lower + 1, 30);
        return
        [
            new("active-defrag-ignore-bytes", $"{levels.DefragmentFrom}"),
            new("active-defrag-threshold-lower", $"{lower}"),
            new("active-defrag-threshold-upper", $"{upper}"),
            .. CpuLimits.Select(limit => KeyValuePair.Create(limit.Name, limit.Ours)),
            new(Directive, "yes"),
        ];
    }
}
