using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.Rollout;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that all servers run the same supported release, without known bugs.</summary>
static class VersionCheck
{
    const string Name = "versions";

    /// <summary>The connections from which a server may pass 1,024 file descriptors at any moment.</summary>
    const int ManyConnections = 900;

    /// <summary>Returns the product and version, such as <c>Valkey 8.1.1</c>.</summary>
    public static string Describe(Member member) =>
        $"{(member.Server.Info.IsValkey ? "Valkey" : "Redis")} {NumberOf(member.Server.Info)}";

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var releases = exam.View.Members.GroupBy(Describe).ToList();
        if (releases.Count > 1 && RolloutState.Of(exam.View).Reason is null)
        {
            yield return new(
                Urgency.Warning,
                Name,
                $"the tag of {exam.View.Spec.Image} has moved, and an older server may not read what a newer one "
                + $"writes: {string.Join("; ", releases.Select(same => $"{same.Key} on {Names(same)}"))}",
                "set spec.image to the full version or the digest of the newest");
        }

        foreach (var release in releases)
        {
            var info = release.First().Server.Info;
            if (ServerVersion.Of(info) is { IsSupported: false })
            {
                yield return new(
                    Urgency.Warning,
                    Name,
                    $"{release.Key} is not supported by this release of Slotwise",
                    "use Redis 7.0 to 8.x or Valkey 7.2 to 9, or a newer Slotwise");
            }

            foreach (var bug in KnownBugs.All)
            {
                if (bug.FixFor(info) is { } fix && Rate(exam, bug, [.. release], releases.Count > 1) is { } urgency)
                {
                    yield return new(
                        urgency,
                        Name,
                        $"{release.Key}: {bug.Effect} ({bug.Source})",
                        $"set spec.image to {fix} or later{DescribeAlternative(bug, urgency)}");
                }
            }
        }
    }

    /// <summary>Returns how urgent a bug is for servers of an affected release; null if they cannot meet it.</summary>
    static Urgency? Rate(Examination exam, KnownBug bug, List<Member> members, bool isMixed)
    {
        var exposed = members.FindAll(member => bug.ForbidsDefragmentation(member.Server.Info));
        return bug.Trigger switch
        {
            BugTrigger.Always => WarnIf(!bug.IsAdvisory),
            BugTrigger.IoThreads => members.Exists(member => member.Server.HasIoThreads) ? Urgency.Warning : null,
            BugTrigger.TlsConnections => exam.View.Spec.Tls is null ? null : WarnIf(members.Exists(IsCrowded)),
            BugTrigger.OtherVersions => WarnIf(isMixed),
            _ => exposed is [] ? null : WarnIf(exposed.Exists(IsDefragmenting)),
        };

        static Urgency WarnIf(bool isAtRisk) => isAtRisk ? Urgency.Warning : Urgency.Note;

        static bool IsCrowded(Member member) =>
            member.Server.Info.Number("connected_clients") + member.Server.Info.Number("cluster_connections")
                >= ManyConnections;

        bool IsDefragmenting(Member member) =>
            exam.Facts.GetValueOrDefault(member.Pod.Name) is { } facts && Defragmentation.IsOn(facts.Config);
    }

    static string DescribeAlternative(KnownBug bug, Urgency urgency) => bug.Trigger switch
    {
        BugTrigger.Always when bug.IsAdvisory => ", unless the vendor of your image has patched it",
        BugTrigger.Always or BugTrigger.IoThreads or BugTrigger.TlsConnections or BugTrigger.OtherVersions => "",
        _ when urgency == Urgency.Warning => $", or set spec.config.{Defragmentation.Directive} to \"no\"",
        _ => $". Until then, the operator leaves {Defragmentation.Directive} off, and replaces fragmented servers",
    };

    static string NumberOf(RedisInfo info) => info.ValkeyVersion ?? info.RedisVersion;
}
