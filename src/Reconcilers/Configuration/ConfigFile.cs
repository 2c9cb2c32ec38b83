using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>Decides which directives go into redis.conf, the file from which all servers start.</summary>
/// <remarks>
/// A restarted container rereads the file, so one bad value would keep every server from starting again. Therefore a
/// value enters the file only after its canary test, and after every responding server has accepted it. Startup-only
/// directives never enter the file (<see cref="ConfigState.StartupOnlyLines"/>).
/// </remarks>
public static class ConfigFile
{
    /// <summary>
    /// Directives that are not reset when servers fail to start for an unknown reason. With another value, a starting
    /// server could leave the keys on its volume unread.
    /// </summary>
    static readonly string[] KeyPreserving = ["appendonly", "save", MemoryLimit.Directive];

    public static SortedDictionary<string, string> Next(ClusterView view)
    {
        // A new cluster has no running servers that a bad value could break, so redis.conf follows the spec directly.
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
            AddAppliedValues(view, file);
        }

        // Correct redis.conf without a canary test if no replica is left for one: the file itself may be why they fail.
        if (!view.Members.Any(member => CanarySelector.IsExpendable(view, member)))
        {
            RepairAfterFailedStart(view, file);
        }

        return file;
    }

    static void AddAppliedValues(ClusterView view, SortedDictionary<string, string> file)
    {
        var config = ConfigState.Of(view);
        foreach (var (name, value) in config.LiveValues)
        {
            if ((name == MemoryLimit.Directive && ExistingVolumes.KeepFileUnlimited(view))
                || config.AwaitsVolumes(name))
            {
                continue;
            }

            var isOverridden = config.IsRaisedTimeout(name) && config.File is not null;
            if (!isOverridden && config.ServersLacking(name, value).Count == 0 && NewDirectives.Of(view).IsProven(name))
            {
                Put(file, name, config.Wanted.GetValueOrDefault(name));
            }
        }

        foreach (var name in file.Keys.Where(config.ResetsAtNextStart).ToList())
        {
            file.Remove(name);
        }
    }

    /// <summary>
    /// Repairs the file while servers fail to start. A directive that their termination message names gets the spec's
    /// value. If none is named, directives that the user has changed revert to defaults, and are canary-tested later.
    /// </summary>
    static void RepairAfterFailedStart(ClusterView view, SortedDictionary<string, string> file)
    {
        var config = ConfigState.Of(view);
        var failures = StartupCrashes.Of(view);
        var exits = view.Members.Count > 0 ? failures : view.Observation.Pods.Select(pod => pod.LastExit);
        var messages = string.Join('\n', exits.Select(exit => exit?.Message));
        if (failures.Count == 0 && messages.Length == 0)
        {
            return;
        }

        var names = file.Keys.Union(config.Wanted.Keys).ToList();
        var isCauseUnknown = failures.Count > 0 && !names.Exists(name => IsMentioned(name, messages));
        foreach (var name in names)
        {
            var wanted = config.IsStartupOnly(name) ? null : config.Wanted.GetValueOrDefault(name);
            if (IsMentioned(name, messages) && !NewDirectives.Of(view).IsRefused(name))
            {
                Put(file, name, wanted);
            }
            else if (isCauseUnknown
                && !KeyPreserving.Contains(name)
                && file.TryGetValue(name, out var value)
                && value != config.Wanted.GetValueOrDefault(name))
            {
                var ours = RedisConfig.Defaults(view.Observation.Cluster, memory: null).GetValueOrDefault(name);
                Put(file, name, ours ?? config.DefaultOf(name));
            }
        }
    }

    /// <summary>
    /// Whether the servers' termination messages name the directive, as in a parse error (<c>&gt;&gt;&gt; 'save 1'</c>)
    /// or a hint (<c>set the 'aof-load-truncated' configuration option to yes</c>). A name without a hyphen counts only
    /// in quotes, as it is also an ordinary word.
    /// </summary>
    static bool IsMentioned(string name, string messages) =>
        messages.Contains($"'{name}'", StringComparison.Ordinal)
        || messages.Contains($"'{name} ", StringComparison.Ordinal)
        || (name.Contains('-', StringComparison.Ordinal) && messages.Contains($" {name} ", StringComparison.Ordinal));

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
