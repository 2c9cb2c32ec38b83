using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Platform;

/// <summary>How pods and their containers end: a replica takes over without votes only where a master's end is proven by it (law 4).</summary>
public sealed class EndingTests(KubernetesFixture kubernetes) : PlatformTest(kubernetes)
{
    /// <summary>Its grace and a minute after its pod is gone a process counts as ended, if its host reported all the time.</summary>
    [Fact]
    public async Task A_kubelet_ends_what_has_no_pod()
    {
        var ns = await CreateNamespaceAsync("forced", hasOperator: false);
        await RunAsync(ns, "server", "trap '' TERM; redis-server --protected-mode no & while :; do wait; done", grace: 5);
        await RunAsync(ns, "client", "sleep 1000");
        var address = (string)(await SeeReadyAsync(ns, "server"))["status"]!["podIP"]!;
        await SeeReadyAsync(ns, "client");
        await EventuallyAsync("the server answers", async () => await PingAsync(ns, address) is "PONG" ? null : "it does not");

        await ns.KubectlAsync("delete", "pod", "server", "--force", "--grace-period=0");

        Assert.Empty(await ns.KubectlAsync("get", "pod", "server", "--ignore-not-found"));
        await Eventually.SeenAsync("the server is gone", TimeSpan.FromSeconds(65), async () => await PingAsync(ns, address) is "PONG" ? "it answers" : null);
    }

    [Fact]
    public async Task A_container_that_is_started_again_says_how_the_last_one_ended_and_has_not_started_before_its_startup_probe_succeeds()
    {
        var ns = await CreateNamespaceAsync("restarted", hasOperator: false);
        await RunAsync(
            ns, "main", "test -e /kept/once && exec sleep 1000; touch /kept/once; sleep 3; exit 7",
            container: "startupProbe: {exec: {command: [test, -e, /kept/started]}, periodSeconds: 1, failureThreshold: 300}, volumeMounts: [{name: kept, mountPath: /kept}]",
            spec: "volumes: [{name: kept, emptyDir: {} }]");
        var first = await SeeAsync(ns, "main", "runs", now => Container(now)?["state"]?["running"] is not null);

        var second = await SeeAsync(ns, "main", "runs again", now => (int?)Container(now)?["restartCount"] == 1 && Container(now)!["state"]!["running"] is not null);

        var ended = Container(second)!["lastState"]!["terminated"]!;
        Assert.Equal((7, (string?)Container(first)!["containerID"]), ((int)ended["exitCode"]!, (string?)ended["containerID"]));
        Assert.False((bool)Container(second)!["started"]!);
        await ns.KubectlAsync("exec", "main", "--", "touch", "/kept/started");
        await SeeAsync(ns, "main", "has started", now => (bool)Container(now)!["started"]!);
    }

    /// <summary>So the name of a StatefulSet's pod has at most one process, and what is read of a pod that goes is its end.</summary>
    [Fact]
    public async Task A_deleted_pod_stays_until_its_process_has_ended_and_says_how()
    {
        var ns = await CreateNamespaceAsync("deleted", hasOperator: false);
        await RunAsync(ns, "main", "trap 'sleep 4; exit 3' TERM; while :; do sleep 0.2; done", grace: 30, metadata: "finalizers: [slotwise.dev/test]");
        await SeeReadyAsync(ns, "main");

        await ns.KubectlAsync("delete", "pod", "main", "--wait=false");
        var deleted = TimeProvider.System.GetTimestamp();
        var ended = await SeeAsync(ns, "main", "has ended", now => Container(now)?["state"]?["terminated"] is not null);

        Assert.InRange(TimeProvider.System.GetElapsedTime(deleted), TimeSpan.FromSeconds(3.5), Patience);
        Assert.Equal((3, "Failed"), ((int)Container(ended)!["state"]!["terminated"]!["exitCode"]!, (string?)ended["status"]!["phase"]));
        await ns.KubectlAsync("patch", "pod", "main", "--type", "merge", "-p", """{"metadata": {"finalizers": null}}""");
        await EventuallyAsync("the pod is gone", async () => await ns.KubectlAsync("get", "pod", "main", "--ignore-not-found") is "" ? null : "it is there");
    }

    /// <summary>A master hands over in its hook. The hook may not hold a pod for ever.</summary>
    [Fact]
    public async Task The_hook_runs_before_the_signal_and_takes_its_time_from_the_grace()
    {
        var ns = await CreateNamespaceAsync("hooked", hasOperator: false);
        await RunAsync(
            ns, "quick", "trap 'test -e /tmp/hooked && exit 3; exit 4' TERM; while :; do sleep 0.2; done", grace: 60, metadata: "finalizers: [slotwise.dev/test]",
            container: "lifecycle: {preStop: {exec: {command: [sh, -c, 'sleep 2; touch /tmp/hooked']}}}");
        await RunAsync(ns, "slow", "exec sleep 1000", grace: 6, container: "lifecycle: {preStop: {exec: {command: [sleep, '1000']}}}");
        await SeeReadyAsync(ns, "quick");
        await SeeReadyAsync(ns, "slow");

        await ns.KubectlAsync("delete", "pod", "quick", "slow", "--wait=false");

        // The exit code tells the order: the kubelet removes the log of a deleted pod at any moment.
        var ended = await SeeAsync(ns, "quick", "has ended", now => Container(now)?["state"]?["terminated"] is not null);
        Assert.Equal(3, (int)Container(ended)!["state"]!["terminated"]!["exitCode"]!);
        await ns.KubectlAsync("patch", "pod", "quick", "--type", "merge", "-p", """{"metadata": {"finalizers": null}}""");
        await Eventually.SeenAsync("the pod whose hook does not end is gone", TimeSpan.FromSeconds(60), async () => await ns.KubectlAsync("get", "pod", "slow", "--ignore-not-found") is "" ? null : "it is there");
    }

    async Task<string> PingAsync(TestNamespace ns, string address) =>
        (await Kubernetes.TryKubectlAsync("", "exec", "client", "-n", ns.Name, "--", "timeout", "3", "redis-cli", "-h", address, "ping")).Output.Trim();
}
