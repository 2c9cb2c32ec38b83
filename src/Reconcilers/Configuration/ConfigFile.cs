using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Trials;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>The directives that may stand in redis.conf, the file from which all servers start.</summary>
/// <remarks>
/// A container that restarts in place reads the file, so one bad value in it would keep every server from starting
/// again. Therefore a value gets into the file only after its trial, and after every server that answers has taken it.
/// A directive that servers take only when they start never gets into the file
/// (<see cref="ConfigState.FixedLines"/>).
/// </remarks>
public static class ConfigFile
{
    /// <summary>With another value of these, a server that starts would leave keys on its volume unread.</summary>
    static readonly string[] AboutKeys = ["appendonly", "save", MemoryLimit.Directive];

    public static SortedDictionary<string, string> Next(ClusterView view)
    {
        // A new cluster has no servers that a bad value could keep from starting again, so the user can correct it.
        var config = ConfigState.Of(view);
        if (!view.Observation.WasFormed || (view.Members.Count == 0 && config.File is null))
        {
            var safe = config.Wanted.Where(entry =>
                FatalDirectives.Refuse(view.Spec, entry.Key, entry.Value, config.MaxMemory) is null);
            return MemoryLimit.ForNewServers(view, Copy(safe));
        }

        var file = Copy(config.File?.AsEnumerable() ?? []);
        if (view.Members.Count > 0)
        {
            FollowServers(view, file);
        }

        // No replica is left that could try a correction, and the file may be why.
        if (!view.Members.Any(member => FirstServer.IsSpare(view, member)))
        {
            Correct(view, file);
        }

        return file;
    }

    static void FollowServers(ClusterView view, SortedDictionary<string, string> file)
    {
        var config = ConfigState.Of(view);
        foreach (var (name, value) in config.LiveValues)
        {
            if ((name == MemoryLimit.Directive && KeptVolumes.KeepFileUnlimited(view)) || config.AwaitsVolumes(name))
            {
                continue;
            }

            var isHidden = config.IsRaised(name) && config.File is not null;
            if (!isHidden && config.Lacking(name, value).Count == 0 && NewDirectives.Of(view).IsProven(name))
            {
                Put(file, name, config.Wanted.GetValueOrDefault(name));
            }
        }

        foreach (var name in file.Keys.Where(config.IsLeftToNextStart).ToList())
        {
            file.Remove(name);
        }
    }

    /// <summary>
    /// A directive that a server blames for its end follows the spec. While servers fail to start without naming a
    /// cause, the other directives that the user has changed go back to their defaults, and have their trials later.
    /// </summary>
    static void Correct(ClusterView view, SortedDictionary<string, string> file)
    {
        var config = ConfigState.Of(view);
        var failures = FailedStarts.Of(view);
        var ends = view.Members.Count > 0 ? failures : view.Observation.Pods.Select(pod => pod.LastEnd);
        var words = string.Join('\n', ends.Select(end => end?.Message));
        if (failures.Count == 0 && words.Length == 0)
        {
            return;
        }

        var names = file.Keys.Union(config.Wanted.Keys).ToList();
        var isCauseUnknown = failures.Count > 0 && !names.Exists(name => IsBlamed(name, words));
        foreach (var name in names)
        {
            var wanted = config.IsFixed(name) ? null : config.Wanted.GetValueOrDefault(name);
            if (IsBlamed(name, words) && !NewDirectives.Of(view).IsRefused(name))
            {
                Put(file, name, wanted);
            }
            else if (isCauseUnknown
                && !AboutKeys.Contains(name)
                && file.TryGetValue(name, out var value)
                && value != config.Wanted.GetValueOrDefault(name))
            {
                var ours = RedisConfig.Defaults(view.Observation.Cluster, memory: null).GetValueOrDefault(name);
                Put(file, name, ours ?? config.DefaultOf(name));
            }
        }
    }

    /// <summary>
    /// Whether the last words of servers name the directive. They do where it cannot be read (<c>&gt;&gt;&gt; 'save
    /// 1'</c>) or where another value would help (<c>set the 'aof-load-truncated' configuration option to yes</c>). A
    /// name without a hyphen counts only in quotes, as it is an ordinary word too.
    /// </summary>
    static bool IsBlamed(string name, string words) =>
        words.Contains($"'{name}'", StringComparison.Ordinal)
        || words.Contains($"'{name} ", StringComparison.Ordinal)
        || (name.Contains('-', StringComparison.Ordinal) && words.Contains($" {name} ", StringComparison.Ordinal));

    static void Put(SortedDictionary<string, string> file, string name, string? value)
    {
        if (value is null)
        {
            file.Remove(name);
        }
        else
        {
            file[name] = value;
        }
    }

    static SortedDictionary<string, string> Copy(IEnumerable<KeyValuePair<string, string>> directives) =>
        new(directives.ToDictionary(), StringComparer.Ordinal);
}
