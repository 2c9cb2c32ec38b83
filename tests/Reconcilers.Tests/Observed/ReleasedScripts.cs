using Slotwise.Entities.Tests;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Observed;

static class ReleasedScripts
{
    /// <summary>The scripts that start a server, verbatim from commit 6c6a79b. Probe and hook are today's.</summary>
    public static PodScripts Second { get; } = Overlay(ConfigMaps.Scripts, "version-2");

    /// <summary>All scripts of that commit. Today's probe and hook cannot run with its query.sh.</summary>
    public static PodScripts CompleteSecond { get; } = Overlay(Second, "version-2/probe-and-hook");

    static PodScripts Overlay(PodScripts original, string folder) => Directory
        .GetFiles(Path.Combine(Repository.Root, "tests/Reconcilers.Tests/Golden", folder), "*.sh.txt")
        .Aggregate(
            original,
            (scripts, file) => scripts.With(Path.GetFileNameWithoutExtension(file), File.ReadAllText(file)));
}
