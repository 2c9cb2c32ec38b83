using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>
/// Finds settings that were changed with CONFIG SET. The operator only corrects those that it or the spec manages. The
/// others are not in the config file, so a restart reverts them.
/// </summary>
static class ManualSettings
{
    /// <summary>
    /// The startup values, on all supported servers, of settings that are often changed by hand. Servers do not report
    /// their defaults, so an identical change on all servers is only detected for these.
    /// </summary>
    static readonly SortedDictionary<string, string> StartupValues = new(StringComparer.Ordinal)
    {
        ["busy-reply-threshold"] = "5000",
        ["cluster-allow-reads-when-down"] = "no",
        ["cluster-allow-replica-migration"] = "no",
        ["hz"] = "10",
        ["latency-monitor-threshold"] = "0",
        ["loglevel"] = "notice",
        ["maxmemory-policy"] = "noeviction",
        ["maxmemory-samples"] = "5",
        ["notify-keyspace-events"] = "",
        ["proto-max-bulk-len"] = "536870912",
        ["replica-read-only"] = "yes",
        ["slowlog-log-slower-than"] = "10000",
        ["slowlog-max-len"] = "128",
        ["stop-writes-on-bgsave-error"] = "yes",
        ["tcp-keepalive"] = "300",
        ["timeout"] = "0",
    };

    /// <summary>Finds the settings that were changed with CONFIG SET, and that a restart would revert.</summary>
    /// <param name="view">The cluster with its present spec.</param>
    /// <param name="facts">The servers' answers, by pod.</param>
    /// <param name="planned">The settings that a change is about to put into the spec.</param>
    public static IEnumerable<ManualChange> Find(
        ClusterView view, IReadOnlyDictionary<string, ServerFacts> facts, IEnumerable<string> planned)
    {
        // During a rollout, the settings of old and new pods differ without anybody having changed them by hand.
        if (Progress.Describe(view) is not null || view.Spec.Update.Paused)
        {
            yield break;
        }

        var config = ConfigState.Of(view);
        var managed = config.Wanted.Keys.Concat(config.File?.Keys ?? []).Concat(planned).Select(CommonName).ToList();
        var answering = view.Members.Where(member => facts.ContainsKey(member.Pod.Name));

        // Compare settings only among servers of the same version, as defaults differ between versions.
        foreach (var alike in answering.GroupBy(VersionCheck.Describe))
        {
            var names = alike.SelectMany(member => facts[member.Pod.Name].Config.Keys).Distinct().Except(managed)
                .Where(name => StartupValues.ContainsKey(name) || ShouldMatchOnAllPods(name));
            foreach (var name in names.Order(StringComparer.Ordinal))
            {
                var members = alike.Where(member => Read(member) is not null).ToList();
                var usual = StartupValues.GetValueOrDefault(name);
                if (members.Select(Read).Append(usual).OfType<string>().Distinct().Count() > 1)
                {
                    yield return new(
                        $"{name} was set by hand, and a restart undoes that: "
                        + $"it is {DriftCheck.Describe(name, members, Read)}",
                        OwnedDirectives.Contains(name)
                            ? $"set it back with CONFIG SET {name} {usual}"
                            : "put the value that you want into spec.config, and the operator sets it everywhere",
                        [.. members.Where(member => Read(member) != usual).Select(member => member.Pod.Name)]);
                }

                string? Read(Member member) => facts[member.Pod.Name].Config.GetValueOrDefault(name);
            }
        }
    }

    /// <summary>Maps the two settings that Valkey 8.1 renamed, and reports twice, to their old names.</summary>
    static string CommonName(string name) => name switch
    {
        "commandlog-execution-slower-than" => "slowlog-log-slower-than",
        "commandlog-slow-execution-max-len" => "slowlog-max-len",
        _ => name,
    };

    /// <summary>
    /// Whether a Redis setting should be equal on all pods, so that a difference reveals a manual change. Excludes
    /// per-pod settings and aliases.
    /// </summary>
    static bool ShouldMatchOnAllPods(string name) => !OwnedDirectives.Contains(name)
        && name != RedisConfig.Zone
        && name != SocketReport.PeersDirective
        && name == CommonName(name)
        && !name.Contains("slave", StringComparison.Ordinal)
        && !name.Contains("ziplist", StringComparison.Ordinal)
        && name is not ("lua-time-limit" or "hash-seed");
}
