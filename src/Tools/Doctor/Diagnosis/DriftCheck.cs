using Slotwise.Entities.Validation;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Users;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Servers and objects are as the spec says, and nobody has changed them by hand.</summary>
static class DriftCheck
{
    const string Name = "configuration";

    /// <summary>
    /// What servers start with, of directives that are often set by hand. A change on all servers alike shows only for
    /// these, as a server does not tell its defaults.
    /// </summary>
    static readonly SortedDictionary<string, string> AtStart = new(StringComparer.Ordinal)
    {
        ["cluster-allow-replica-migration"] = "no",
        ["maxmemory-policy"] = "noeviction",
        ["notify-keyspace-events"] = "",
        ["replica-read-only"] = "yes",
        ["stop-writes-on-bgsave-error"] = "yes",
        ["timeout"] = "0",
    };

    public static IEnumerable<Finding> Find(Examination exam) =>
        exam.View.Observation.WasFormed && InvalidSpec.Of(exam.View).Count == 0
            ? [.. FindAgainstSpec(exam), .. FindBesideSpec(exam), .. FindInObjects(exam)]
            : [];

    static IEnumerable<Finding> FindAgainstSpec(Examination exam) =>
        from change in ConfigState.Of(exam.View).Changes()
        let lacking = exam.View.Members.Where(member => change.Servers.Contains(member.Reference))
        select new Finding(
            Urgency.Warning,
            Name,
            $"{change.Name} should be {Quote(change.Name, change.Value)}, but is "
            + Describe(change.Name, lacking, member => member.Server.Config.GetValueOrDefault(change.Name)),
            exam.OperatorWill("set it within a minute", "see what it refuses")
            + ". To keep another value, put it into spec.config");

    /// <summary>The operator sets only the directives that it or the spec names, and so leaves these alone.</summary>
    static IEnumerable<Finding> FindBesideSpec(Examination exam)
    {
        // Pods that are due for replacement differ for a reason.
        if (exam.Change is not null || exam.View.Spec.Update.Paused)
        {
            yield break;
        }

        var config = ConfigState.Of(exam.View);
        var managed = config.Wanted.Keys.Concat(config.File?.Keys ?? []).ToList();

        // Defaults differ between versions.
        foreach (var alike in exam.Servers.GroupBy(server => VersionCheck.Describe(server.Member)))
        {
            var names = alike.SelectMany(server => server.Facts.Config.Keys).Distinct().Except(managed)
                .Where(name => AtStart.ContainsKey(name) || IsAlikeEverywhere(name));
            foreach (var name in names.Order(StringComparer.Ordinal))
            {
                var members = alike.Select(server => server.Member).Where(member => Read(member) is not null).ToList();
                var usual = AtStart.GetValueOrDefault(name);
                if (members.Select(Read).Append(usual).OfType<string>().Distinct().Count() > 1)
                {
                    yield return new(
                        Urgency.Warning,
                        Name,
                        $"{name} was set by hand, and a restart undoes that: it is {Describe(name, members, Read)}",
                        OwnedDirectives.Contains(name)
                            ? $"set it back with CONFIG SET {name} {usual}"
                            : "put the value that you want into spec.config, and the operator sets it everywhere");
                }

                string? Read(Member member) => exam.Facts[member.Pod.Name].Config.GetValueOrDefault(name);
            }
        }
    }

    /// <summary>Not what differs from pod to pod, nor the second name of a directive.</summary>
    static bool IsAlikeEverywhere(string name) => !OwnedDirectives.Contains(name)
        && name != RedisConfig.Zone
        && name != SocketReport.PeersDirective
        && !name.Contains("slave", StringComparison.Ordinal)
        && !name.Contains("ziplist", StringComparison.Ordinal)
        && name is not ("lua-time-limit" or "hash-seed");

    static IEnumerable<Finding> FindInObjects(Examination exam)
    {
        var steps = EnsureObjects.Plan(exam.View).Steps.Concat(ManageUsers.Plan(exam.View).Steps).ToList();
        if (steps.Count > 0 && !exam.IsChanging)
        {
            yield return new(
                Urgency.Warning,
                Name,
                "objects or users are missing, or differ from what the spec asks for",
                exam.OperatorWill(
                    Names(steps.Select(step => step.Description)),
                    "see what it refuses, and check that it has the version of this CLI"));
        }
    }

    static string Describe(string name, IEnumerable<Member> members, Func<Member, string?> read) => string.Join(
        ", and ",
        members.GroupBy(read).OrderBy(same => same.Count()).Select(same =>
            $"{(same.Key is null ? "unknown" : Quote(name, same.Key))} on {Names(same)}"));

    static string Quote(string name, string value) => value.Length == 0 ? "empty" : DirectiveSecrets.Show(name, value);
}
