using Slotwise.Entities.Tests;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Observed;

static class ReleasedScripts
{
    /// <summary>The scripts that start a server, verbatim from commit 6c6a79b. Probe and hook are today's.</summary>
    public static PodScripts Second { get; } = Directory
        .GetFiles(Path.Combine(Repository.Root, "tests/Reconcilers.Tests/Golden/version-2"), "*.sh.txt")
        .Aggregate(
            ConfigMaps.Scripts,
            (scripts, file) => scripts.With(Path.GetFileNameWithoutExtension(file), File.ReadAllText(file)));
}
