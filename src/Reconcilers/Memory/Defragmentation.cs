using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Switches one server's active defragmentation on once it is needed. The setting cannot be in redis.conf, as a build
/// without the bundled jemalloc does not start with it. It then stays on, and idles below its thresholds.
/// </summary>
public sealed class Defragmentation
{
    public const string Directive = "activedefrag";

    /// <summary>The request may have been lost. A build that cannot defragment refuses it again.</summary>
    static readonly TimeSpan RetryAfter = TimeSpan.FromMinutes(1);

    (string Process, MemoryLevels Levels, TimeSpan At)? _asked;

    public static bool IsOn(IReadOnlyDictionary<string, string> settings) =>
        settings.GetValueOrDefault(Directive) == "yes";

    /// <summary>The settings to send now; none if nothing is due.</summary>
    /// <param name="server">The server.</param>
    /// <param name="levels">Its levels.</param>
    /// <param name="given">The names in spec.config, which stay as they are.</param>
    public List<KeyValuePair<string, string>> Advance(
        ServerTrack server, MemoryLevels levels, IReadOnlyCollection<string> given)
    {
        var (use, now, isOn) = (server.Use, server.AnsweredAt!.Value, IsOn(server.Settings));
        var isNeeded = use.Fragmentation >= levels.DefragmentFrom && levels.WouldMiss(use, use.Fragmentation);
        var wasAsked = _asked is var (process, former, at) && process == use.Info.RunId && former == levels
            && (isOn || now - at < RetryAfter);
        if (!isNeeded || wasAsked || (!isOn && given.Contains(Directive)))
        {
            return [];
        }

        _asked = (use.Info.RunId, levels, now);
        return [.. SettingsFor(levels).Where(setting => !given.Contains(setting.Key))];
    }

    /// <summary>The server's own defaults begin at 100 MB, and reach 25 % of a CPU only at twice the memory.</summary>
    static KeyValuePair<string, string>[] SettingsFor(MemoryLevels levels)
    {
        // The effort reaches its maximum at the fragmentation from which keys would be evicted.
        var lower = Math.Clamp(levels.DefragmentFrom * 100 / levels.MaxMemory, 1, 10);
        var upper = Math.Clamp((levels.Evict - levels.Full) * 100 / levels.MaxMemory, lower + 1, 30);
        return
        [
            new("active-defrag-ignore-bytes", $"{levels.DefragmentFrom}"),
            new("active-defrag-threshold-lower", $"{lower}"),
            new("active-defrag-threshold-upper", $"{upper}"),
            new("active-defrag-cycle-min", "5"),
            new("active-defrag-cycle-max", "50"),
            new(Directive, "yes"),
        ];
    }
}
