using System.Diagnostics;
using k8s.Models;
using Slotwise.EndToEnd.Clusters;
using Slotwise.LocalKubernetes.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>A cluster that grows to four shards and shrinks to three in turn, with one fault in each move.</summary>
sealed class ShakenCluster(TestNamespace ns, TestCluster cluster)
{
    /// <summary>The microseconds per key in a job's snapshot, so that a job of this small cluster has a middle.</summary>
    const int KeyDelay = 300;

    /// <summary>How far a healthy replica may be behind its master on a loaded machine.</summary>
    static readonly TimeSpan ReplicationLag = TimeSpan.FromSeconds(1);

    /// <summary>How long a fault lasts after the failover, so that clients write to the successor.</summary>
    static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(4);

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(180);
    static readonly RedisConnectionOptions Patient = new() { CommandTimeout = TimeSpan.FromSeconds(30) };

    /// <summary>The reasons that ask a person to decide about keys.</summary>
    static readonly string[] Questions = ["KeyConflict", "StrayKeys", "UnexpectedKeys", "SlotConflict"];

    int _shards = 3;
    bool _hasOldKeys;

    /// <summary>What has happened in the current case so far.</summary>
    public string Story { get; private set; } = "";

    public static async Task<ShakenCluster> CreateAsync(TestNamespace ns, string image)
    {
        var cluster = ns.Cluster("orders") with { Image = image, IsSecured = false, Announce = null };
        await cluster.ApplyAsync(3, 1, "config: {cluster-node-timeout: 5000}");
        await ns.StartOperatorAsync();
        await cluster.WaitUntilReadyAsync();
        return new(ns, cluster);
    }

    public static Task<RedisConnection> ConnectAsync(ClusterNode node) =>
        RedisConnection.ConnectAsync(new RedisEndpoint(node.Ip, node.Port), null, Patient);

    /// <summary>Scales the cluster with this fault, checks the outcome, and describes it.</summary>
    public async Task<string> RunAsync(MoveCase moveCase)
    {
        _shards = _shards == 3 ? 4 : 3;
        Story = $"to {_shards} shards";
        var earlierEvents = await cluster.EventsAsync();
        await using var workload = new SlotWorkload(
            [.. (await cluster.AddressesAsync()).Select(address => new RedisEndpoint(address, cluster.Port))]);
        await workload.FillAsync(withOldKeys: !_hasOldKeys);
        _hasOldKeys = true;
        workload.Run();

        var strike = await ScaleAndStrikeAsync(moveCase, workload);
        await cluster.WaitUntilShapedAsync(_shards, 1, Patience);
        Story += $", Ready after {Stopwatch.GetElapsedTime(strike.At).TotalSeconds:0} s";

        var (keys, summary) = await workload.VerifyAsync(write => MayBeLost(moveCase, strike, write));
        Assert.Equal(keys, await cluster.CountKeysAsync());
        var events = (await cluster.EventsAsync()).Except(earlierEvents).ToList();
        Assert.DoesNotContain(events, line => Questions.Contains(line.Split(':')[0]));
        var deletions = events.Where(line => line.StartsWith("StaleKeys", StringComparison.Ordinal));
        return string.Join(", ", [Story, summary, .. deletions.Select(line => line.Split(':')[0]).Distinct()]);
    }

    /// <summary>
    /// A failover loses the last writes of its master. If the source of a MIGRATE fails, a key can also be on the target
    /// and still on the source's replica, whose value counts. Deleting it there uncovers the target's copy.
    /// </summary>
    bool MayBeLost(MoveCase moveCase, Strike strike, SlotWorkload.Write write)
    {
        var victim = strike.Move[moveCase.Party];
        if (!victim.IsMaster || Stopwatch.GetElapsedTime(write.At, strike.At) > ReplicationLag)
        {
            return false;
        }

        var isFromVictim = write.Server == victim.Ip || write.Server?.Split('.')[0] == cluster.PodOf(victim);
        return (isFromVictim && write.At < strike.EndedAt)
            || (moveCase is { Party: Party.Source, UsesJobs: false }
                && strike.InTransit.Contains(write.Slot)
                && (write.IsDeletion || write.At < strike.SilentAt));
    }

    async Task<Strike> ScaleAndStrikeAsync(MoveCase moveCase, SlotWorkload workload)
    {
        // Everything that takes time is prepared before the move, which lasts only seconds.
        using var local = LocalCluster.Find(kubeconfig: null);
        var nodes = ClusterNodesTable.Parse(await cluster.AskAsync((await cluster.AddressesAsync())[0], "CLUSTER", "NODES"));
        await local.PodAsync(cluster.PodOf(nodes.Myself!), ns.Name, TestContext.Current.CancellationToken);
        var masters = await Task.WhenAll(nodes.Nodes.Where(node => node.IsMaster).Select(ConnectAsync));
        try
        {
            await Task.WhenAll(masters.Select(master => master.ExecuteAsync(
                ServerCommands.ConfigSet("rdb-key-save-delay", moveCase.UsesJobs ? $"{KeyDelay}" : "0"))));
            await ScaleAsync(moveCase);
            var move = await ObservedMove.AwaitAsync(masters, moveCase);
            workload.Focus(move.Slots);
            return await StrikeAsync(local, moveCase, move);
        }
        finally
        {
            await Task.WhenAll(masters.Select(master => master.DisposeAsync().AsTask()));
        }
    }

    /// <summary>A server that has migration jobs moves keys one by one after two failed jobs, so these are recorded.</summary>
    async Task ScaleAsync(MoveCase moveCase)
    {
        if (!moveCase.UsesJobs && moveCase.Image != "redis:7.0")
        {
            await cluster.ChangeAsync("\"paused\": true");
            await cluster.WaitForConditionAsync("Reconciling", "Paused");
            await ns.KubectlAsync(
                "annotate", "statefulsets", "-l", cluster.Selector, "--overwrite",
                "slotwise.dev/move-retry=2 failed 2000-01-01T00:00:00Z");
        }

        await cluster.ChangeAsync($"\"paused\": false, \"shards\": {_shards}");
    }

    async Task<Strike> StrikeAsync(LocalCluster local, MoveCase moveCase, ObservedMove move)
    {
        var token = TestContext.Current.CancellationToken;
        var victim = move[moveCase.Party];
        var pod = await local.PodAsync(cluster.PodOf(victim), ns.Name, token);
        var processes = ContainerProcesses.Find(local, pod, container: null);
        var strike = new Strike(move, Stopwatch.GetTimestamp());
        Story += $", {pod.Name()} as {move.Slots.Count} slots from {move.Slots.First()} on moved "
            + $"from {cluster.PodOf(move[Party.Source])} to {cluster.PodOf(move[Party.Target])}";
        switch (moveCase.Fault)
        {
            case Fault.Kill:
                processes.Signal(Signals.Kill);
                break;
            case Fault.LateKill:
                var remaining = await KillAfterMoveAsync(move, processes);
                strike = strike with { InTransit = remaining, SilentAt = Stopwatch.GetTimestamp() };
                break;
            case Fault.Freeze:
                await WhileFrozenAsync(processes, () => AwaitReactionAsync(move, victim));
                break;
            default:
                // Setting the packet filters takes so long that the move would be elsewhere by then.
                await WhileFrozenAsync(
                    processes, () => PodLinks.CutAsync(local, pod, [PodLinks.Pods, PodLinks.Host], token));
                try
                {
                    await AwaitReactionAsync(move, victim);
                }
                finally
                {
                    await PodLinks.MendAsync(local, pod, [], CancellationToken.None);
                }

                break;
        }

        // A master that returns takes writes until it learns of its successor.
        return strike with { EndedAt = Stopwatch.GetTimestamp() + Stopwatch.Frequency };
    }

    static async Task WhileFrozenAsync(ContainerProcesses processes, Func<Task> actAsync)
    {
        processes.Stop();
        try
        {
            await actAsync();
        }
        finally
        {
            processes.Continue();
        }
    }

    /// <summary>A pause keeps the source's replica from applying what it receives, until the source is dead.</summary>
    /// <returns>The slots that the source still owned.</returns>
    static async Task<SlotSet> KillAfterMoveAsync(ObservedMove move, ContainerProcesses processes)
    {
        await using var source = await ConnectAsync(move[Party.Source]);
        await using var replica = await ConnectAsync(move[Party.SourceReplica]);
        await replica.ExecuteAsync(new RedisCommand("CLIENT", "PAUSE", 60_000, "WRITE"));
        var remaining = await move.AwaitEndAsync(source);
        processes.Signal(Signals.Kill);
        await replica.ExecuteAsync([new("CLIENT", "KILL", "TYPE", "master"), new("CLIENT", "UNPAUSE")]);
        return remaining;
    }

    /// <summary>
    /// Lets the fault last until the cluster has reacted: it has declared the server failed, and if that owned slots,
    /// has replaced it. The server then returns to a cluster that has moved on.
    /// </summary>
    static async Task AwaitReactionAsync(ObservedMove move, ClusterNode victim)
    {
        await using var witness =
            await ConnectAsync(move[victim.Id == move[Party.Source].Id ? Party.Target : Party.Source]);
        await Eventually.SeenAsync($"the cluster has given up on {victim.Ip}", Patience, async () =>
        {
            var nodes = await witness.ExecuteAsync(ClusterCommands.Nodes);
            return nodes.Find(victim.Id) is { HasFailed: false } ? "it has not failed"
                : nodes.Find(victim.Id) is { Slots.IsEmpty: false } ? "it owns slots"
                : null;
        });
        await Task.Delay(Aftermath);
    }

    /// <param name="At">The timestamp at which the fault began.</param>
    sealed record Strike(ObservedMove Move, long At)
    {
        /// <summary>The slots that may have been open when the server fell silent.</summary>
        public SlotSet InTransit { get; init; } = Move.Slots;

        public long SilentAt { get; init; } = At;

        /// <summary>The timestamp after which a struck master acknowledges no write that it will discard.</summary>
        public long EndedAt { get; init; }
    }
}
