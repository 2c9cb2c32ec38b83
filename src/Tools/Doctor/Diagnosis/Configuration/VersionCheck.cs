using Slotwise.Reconcilers.Rollout;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that all servers run the same supported release, without known bugs.</summary>
static class VersionCheck
{
    const string Name = "versions";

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

            var hasIoThreads = release.Any(member => member.Server.HasIoThreads);
            var bugs = KnownBugs.All.Where(bug => bug.IsValkey == info.IsValkey);
            foreach (var bug in bugs.Where(bug => hasIoThreads || !bug.NeedsIoThreads))
            {
                if (Version.TryParse(NumberOf(info), out var version) && bug.FixFor(version) is { } fix)
                {
                    yield return new(
                        bug.IsAdvisory ? Urgency.Note : Urgency.Warning,
                        Name,
                        $"{release.Key}: {bug.Effect} ({bug.Source})",
                        $"set spec.image to {fix} or later"
                        + (bug.IsAdvisory ? ", unless the vendor of your image has patched it" : ""));
                }
            }
        }
    }

    static string NumberOf(RedisInfo info) => info.ValkeyVersion ?? info.RedisVersion;
}
