using System.Text;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>An operator with <c>exit 1</c> in its pod scripts is installed over a good one.</summary>
public sealed class BrokenScriptTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 500;

    /// <summary>A liveness probe that always fails ends a server within a minute.</summary>
    static readonly TimeSpan Liveness = TimeSpan.FromSeconds(75);

    [Fact]
    public async Task It_ends_no_master_and_costs_no_key_and_a_mended_operator_gets_its_scripts_through()
    {
        var space = await CreateNamespaceAsync("broken-scripts", hasOperator: false);
        var cluster = space.Cluster("orders");
        var running = await space.StartOperatorAsync();
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        var processes = await cluster.ProcessesAsync();

        // The upgrade itself.
        running.Kill();
        running = await space.StartOperatorAsync(
            otherProgram: Build("exit 1 ", ConfigMaps.StartScript, ConfigMaps.ProbeScript, ConfigMaps.PreStopScript));
        await EventuallyAsync("the kubelets have updated the files of both pods", async () =>
            await ReadAsync(space, "orders-0-0", "scripts-1.probe.sh") is not null
            && await ReadAsync(space, "orders-0-1", "scripts-1.probe.sh") is not null ? null : "not yet");
        await Task.Delay(Liveness);
        Assert.Equal(processes, await cluster.ProcessesAsync());

        // A container that restarts in place, and a master that is deleted.
        await TestCluster.RedisCliAsync((await cluster.AddressesAsync())[1], "SHUTDOWN", "NOSAVE");
        await WaitUntilServingAsync(space, cluster, "orders-0-1", processes);
        processes = await cluster.ProcessesAsync();
        await space.KubectlAsync("delete", "pod", await MasterAsync(space));
        await WaitUntilServingAsync(space, cluster, "orders-0-0", processes);
        Assert.Equal(Keys, await cluster.CountKeysAsync());

        // A rolling update gives the scripts to the replica alone.
        var master = await MasterAsync(space);
        var container = await ContainerAsync(space, master);
        await space.KubectlAsync("annotate", "rdc", "orders", $"{RedisClusterAnnotations.Restart}=now");
        await cluster.WaitForConditionAsync("Stalled", "CrashLoopBackOff", "the operator's new scripts");
        Assert.Equal(container, await ContainerAsync(space, master));

        // The next operator starts servers, but has a hook that fails.
        running.Kill();
        running = await space.StartOperatorAsync(otherProgram: Build("exit 1 ", ConfigMaps.PreStopScript));
        await EventuallyAsync("the replica's probe names the hook", async () =>
            (await space.KubectlAsync("get", "events")).Contains("preStop hook fails", StringComparison.Ordinal)
                ? null
                : "not yet");
        await Task.Delay(TimeSpan.FromSeconds(20));
        Assert.Equal(container, await ContainerAsync(space, master));

        running.Kill();
        await space.StartOperatorAsync(otherProgram: Build("set -ue", ConfigMaps.ProbeScript));
        await EventuallyAsync("the former master has the mended scripts", async () =>
            (await ReadAsync(space, master, ConfigMaps.ProbeScript))?.Contains("set -ue", StringComparison.Ordinal)
                == true ? null : "not yet");
        await WaitUntilServingAsync(space, cluster, master, processes);
        Assert.Equal(Keys, await cluster.CountKeysAsync());
        await cluster.AssertWholeAsync(1, 1);
    }

    static async Task WaitUntilServingAsync(TestNamespace space, TestCluster cluster, string pod, string before)
    {
        await EventuallyAsync($"another process runs, and {pod} and its sibling are ready", async () =>
        {
            var ready = await space.KubectlAsync(
                "get", "pods", "-l", cluster.Selector, "-o", "jsonpath={.items[*].status.containerStatuses[0].ready}");
            return ready.Trim() == "true true" && await cluster.ProcessesAsync() != before ? null : ready;
        });
        await cluster.WaitUntilReadyAsync();
    }

    static async Task<string> MasterAsync(TestNamespace space) =>
        (await space.KubectlAsync("exec", "orders-0-0", "--", "redis-cli", "ROLE"))
            .StartsWith("master", StringComparison.Ordinal) ? "orders-0-0" : "orders-0-1";

    static Task<string> ContainerAsync(TestNamespace space, string pod) =>
        space.KubectlAsync("get", "pod", pod, "-o", "jsonpath={.status.containerStatuses[0].containerID}");

    /// <summary>A file as the pod has it; null where the file or the pod is missing.</summary>
    async Task<string?> ReadAsync(TestNamespace space, string pod, string file)
    {
        var read = await Kubernetes.TryKubectlAsync(
            "", "exec", pod, "-n", space.Name, "--", "cat", $"{RedisConfig.ConfigDirectory}/{file}");
        return read.ExitCode == 0 ? read.Output : null;
    }

    /// <summary>Copies the operator, with another first command in some of its embedded scripts.</summary>
    /// <param name="command">Takes the place of <c>set -eu</c>, and is as long.</param>
    /// <param name="scripts">The scripts to change.</param>
    /// <returns>The program.</returns>
    string Build(string command, params string[] scripts)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Kubernetes.Directory, Path.GetRandomFileName())).FullName;
        foreach (var file in Directory.EnumerateFiles(AppContext.BaseDirectory))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        var library = Path.Combine(folder, Path.GetFileName(typeof(ConfigMaps).Assembly.Location));
        var bytes = File.ReadAllBytes(library);
        foreach (var script in scripts)
        {
            var start = bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(ConfigMaps.Scripts.Files[script]));
            Encoding.UTF8.GetBytes(command).CopyTo(bytes, start + bytes.AsSpan(start).IndexOf("set -eu"u8));
        }

        File.WriteAllBytes(library, bytes);
        return Path.Combine(folder, "slotwise");
    }
}
