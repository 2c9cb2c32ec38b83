using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Endurance;

/// <summary>What happens to a <see cref="FullCluster"/>.</summary>
sealed class Disturbances(FullCluster full, Random random)
{
    /// <summary>The default of cluster-node-timeout.</summary>
    const int NodeTimeoutSeconds = 15;

    readonly TestCluster _primary = full.Primary;
    bool _isFilled;

    /// <summary>Every disturbance comes once, in random order, before any comes again.</summary>
    public IEnumerable<Disturbance> Draw()
    {
        Disturbance[] all = [.. Faults(), .. Changes()];
        while (true)
        {
            random.Shuffle(all);
            foreach (var one in all)
            {
                yield return one;
            }
        }
    }

    IEnumerable<Disturbance> Faults() =>
    [
        new("a replica is killed", async () => await InflictAsync("kill", await PickAsync(_primary, "slave"))),
        new("a master is deleted", async () => await DeleteAsync(await PickAsync(_primary, "master"))),
        new("a master freezes", async () =>
            await InflictAsync("pause", await PickAsync(_primary, "master"), "--for", "2")),
        new("a master is killed", async () => await InflictAsync("kill", await PickAsync(_primary, "master")))
        {
            MayFailCommands = true, UnreplicatedSeconds = 1,
        },
        new("a master is killed while slots move", KillWhileScalingAsync)
        {
            MayFailCommands = true, UnreplicatedSeconds = 1,
        },
        new("a master is cut off", CutAsync) { MayFailCommands = true, UnreplicatedSeconds = NodeTimeoutSeconds + 2 },
        new("the standby's master is killed", async () =>
            await InflictAsync("kill", await PickAsync(full.Standby, "master"))),
        new("the follower is killed", () => DeleteAsync("-l", "slotwise.dev/follower", "--grace-period=0", "--force")),
        new("the gateways restart", () => full.Namespace.KubectlAsync("rollout", "restart", "deploy/orders-gateway")),
    ];

    IEnumerable<Disturbance> Changes() =>
    [
        new("the keys grow or shrink", ChangeBallastAsync),
        new("the certificate is renewed", full.RenewCertificateAsync),
        new("a directive changes", () =>
            _primary.ChangeAsync($"\"config\": {{\"slowlog-max-len\": {random.Next(100, 1000)}}}")),
        new("the pods are resized", () =>
            _primary.ChangeAsync($"\"resources\": {{\"limits\": {{\"memory\": \"{random.Next(252, 261)}Mi\"}}}}")),
        new("a user comes", () => full.Namespace.KubectlAsync("patch", "rdc/orders", "--type=json", $$"""
            -p=[{"op": "add", "path": "/spec/users/-", "value":
                {"name": "user{{random.Next()}}", "rules": "~* +@tally", "passwordSecrets": [{"name": "clients"}]} }]
            """)),
        new("all pods restart", RestartUnderWritesAsync),
        new("the standby scales", async () => await full.Standby.ChangeAsync(
            $"\"shards\": {3 - (int)(await full.Standby.GetAsync())["spec"]!["shards"]!}")),
    ];

    /// <summary>Scattered writes make the forks for the new replicas copy pages.</summary>
    async Task RestartUnderWritesAsync()
    {
        await full.Namespace.KubectlAsync(
            "annotate", "rdc/orders", "--overwrite", $"slotwise.dev/restart={random.Next()}");
        var (settling, keys) = (full.SettleAsync(), new Random(random.Next()));
        while (await Task.WhenAny(settling, Task.Delay(TimeSpan.FromSeconds(1))) != settling)
        {
            await full.WriteBallastAsync(Enumerable.Range(0, 2000).Select(_ => keys.Next(FullCluster.LastingKeys)));
        }

        await settling;
    }

    /// <summary>
    /// Fills the shards to 94 % of their maxmemory, or takes that back. Returns once autoscaling moves slots.
    /// </summary>
    async Task ChangeBallastAsync()
    {
        var layout = await ReadLayoutAsync();
        _isFilled = !_isFilled;
        await full.WriteBallastAsync(Enumerable.Range(FullCluster.LastingKeys, 38_000), deletes: !_isFilled);
        await Eventually.SeenAsync("autoscaling moves slots", FullCluster.SettlesWithin, async () =>
            await ReadLayoutAsync() == layout ? $"{(await _primary.GetAsync())["status"]}" : null);

        async Task<string> ReadLayoutAsync() =>
            string.Concat((await _primary.GetAsync())["status"]!["shards"]!.AsArray().Select(one => one!["slots"]));
    }

    async Task KillWhileScalingAsync()
    {
        var master = await PickAsync(_primary, "master");
        await ChangeBallastAsync();
        await InflictAsync("kill", master);
    }

    async Task CutAsync()
    {
        var master = await PickAsync(_primary, "master");
        await InflictAsync("cut", master, (await _primary.HostsAsync()).Select(PodOf).Except([master]));
        await Task.Delay(TimeSpan.FromSeconds(2 * NodeTimeoutSeconds));
        await InflictAsync("mend", master);
    }

    async Task<string> PickAsync(TestCluster cluster, string role)
    {
        var pods = (await cluster.HostsAsync()).Select(PodOf).Zip(await cluster.AskAllAsync("ROLE"))
            .Where(pod => pod.Second.StartsWith(role, StringComparison.Ordinal)).ToList();
        return pods[random.Next(pods.Count)].First;
    }

    static string PodOf(string host) => host.Split('.')[0];

    async Task DeleteAsync(params string[] pods) =>
        await full.Namespace.KubectlAsync(["delete", "pods", "--wait=false", .. pods]);

    async Task InflictAsync(string fault, string pod, params IEnumerable<string> more) =>
        await _primary.Kubernetes.LocalkubeAsync([fault, pod, "-n", _primary.Namespace, .. more]);
}
