using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Install;

/// <summary>A Helm release in the namespace of a test; by default that of its operator.</summary>
sealed record Release(KubernetesFixture Kubernetes, TestNamespace Namespace, string Name = "slotwise")
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);

    public static string Chart { get; } = Path.Combine(Repository.Root, "charts/slotwise");

    /// <summary>Runs <c>helm COMMAND NAME ARGUMENTS</c>, however it ends.</summary>
    public Task<CommandResult> TryAsync(string command, params IEnumerable<string> arguments) => Command.RunAsync(
        "helm", [.. command.Split(' '), Name, .. arguments, "--namespace", Namespace.Name], "", new Dictionary<string, string> { ["HOME"] = Kubernetes.Directory });

    /// <summary>The same; it must succeed.</summary>
    /// <returns>What it printed.</returns>
    public async Task<string> RunAsync(string command, params IEnumerable<string> arguments)
    {
        var result = await TryAsync(command, arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }

    /// <summary>Installs the chart and the operator of an earlier commit, for this namespace only.</summary>
    public async Task InstallEarlierAsync(string commit, params IEnumerable<string> arguments)
    {
        Kubernetes.SkipUnlessLocal("the images of earlier releases");
        var (folder, image) = (Downloads.FolderOf($"release-{commit}"), $"slotwise/slotwise:{commit}");
        var context = await Kubernetes.KubectlAsync("config", "current-context");
        foreach (var command in (string[][])[["program", image, $"{folder}/program/slotwise"], ["forget", image]])
        {
            var name = new Dictionary<string, string> { ["NAME"] = context.Trim()["slotwise-".Length..] };
            var result = await Command.RunAsync($"{Repository.Root}/build/cluster.sh", command, "", name, Patience);
            Assert.True(result.ExitCode == 0, result.ToString());
        }

        string[] values = [$"--set-string=image.tag={commit}", $"--set=namespaces={{{Namespace.Name}}}"];
        await RunAsync("install", [$"{folder}/chart", .. values, .. arguments]);
    }

    /// <summary>Upgrades to the chart and the image of this checkout, as the manual says.</summary>
    public Task UpgradeAsync() => RunAsync(
        "upgrade",
        Chart,
        "--reset-then-reuse-values",
        "--set=image.tag=,replicas=1",
        $"--set-json=clusterDefaults={TestNamespace.OnlyOnRequest}");

    /// <summary>Waits until the operators run, and none of an earlier revision is left.</summary>
    public Task WaitForOperatorsAsync() => Eventually.SeenAsync("the last revision is ready", Patience, async () =>
    {
        var deployment = await Kubernetes.ReadAsync($"/apis/apps/v1/namespaces/{Namespace.Name}/deployments/{Name}");
        var (count, status) = ((int)deployment["spec"]!["replicas"]!, deployment["status"]);
        var isDone = (long?)status?["observedGeneration"] == (long)deployment["metadata"]!["generation"]!
            && ((int?)status?["updatedReplicas"] ?? 0, (int?)status?["readyReplicas"] ?? 0) == (count, count)
            && (await OperatorsAsync()).Count == count;
        return isDone ? null : status?.ToJsonString() ?? "no status";
    });

    /// <summary>The names of the operator's pods, also of those that are ending.</summary>
    public async Task<IReadOnlyList<string>> OperatorsAsync() =>
    [
        .. from pod in (await Kubernetes.ReadAsync($"/api/v1/namespaces/{Namespace.Name}/pods?labelSelector=app.kubernetes.io/name%3Dslotwise"))["items"]!.AsArray()
           select (string)pod!["metadata"]!["name"]!,
    ];
}
