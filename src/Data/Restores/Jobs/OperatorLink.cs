using Polly;
using Polly.Retry;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// A restore Job's channel to the operator, through the Redis servers. The Job reports its status in a client name, and
/// reads from its ACL user which stage of the restore it may run.
/// </summary>
sealed class OperatorLink(ServerList servers, string run, IPlatform platform)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>How long to wait for the operator to permit a stage: longer than it waits for approval.</summary>
    static readonly TimeSpan GrantTimeout = TimeSpan.FromHours(2);

    public RestoreSignal Signal { get; set; } = new(run);

    /// <summary>Reports the Job's status to the operator until cancelled, reconnecting after failovers.</summary>
    public async Task KeepSignallingAsync(Func<string> describeProgress, CancellationToken token)
    {
        var pipeline = new ResiliencePipelineBuilder()
            .AddRetry(new RetryStrategyOptions
            {
                // Retry forever if the progress cannot be reported. The restore itself reports cluster failures.
                ShouldHandle = new PredicateBuilder().Handle<TransferException>(),
                MaxRetryAttempts = int.MaxValue,

                // OnRetry waits on IPlatform instead of Polly's timer, so that simulated tests control the clock.
                Delay = TimeSpan.Zero,
                OnRetry = _ => new(platform.DelayAsync(PollInterval, token)),
            })
            .Build();
        await pipeline.ExecuteAsync(_ => SignalAsync(describeProgress, token), token);
    }

    public Task<ConnectedCluster> ConnectAsync(CancellationToken token) =>
        ConnectedCluster.OpenAsync(servers, platform, new TransferProgress(), token);

    /// <summary>Opens its own connections, and waits until the operator permits this stage of the restore.</summary>
    public async Task<RestoreGrant> AwaitAsync(RestoreStage stage, bool onReplicas, CancellationToken token)
    {
        await using var cluster = await ConnectAsync(token);
        return await AwaitAsync(cluster, stage, onReplicas, token);
    }

    /// <summary>Waits until every master's ACL shows that the operator permits this or a later restore stage.</summary>
    /// <param name="onReplicas">Whether to also wait for the replicas, whose ACLs may change later.</param>
    public async Task<RestoreGrant> AwaitAsync(
        ConnectedCluster cluster, RestoreStage stage, bool onReplicas, CancellationToken token)
    {
        var replicas = onReplicas ? cluster.Shards.SelectMany(shard => shard.Replicas) : [];
        var grants = new List<RestoreGrant>();
        foreach (var server in cluster.Masters.Concat(replicas))
        {
            var waiting = AwaitAsync(server, stage, token);
            await cluster.KeepAliveAsync(waiting, token);
            grants.Add(await waiting);
        }

        return grants.MaxBy(grant => grant.Stage)!;
    }

    /// <summary>Keeps the Job's status in a client name on slot 0's master, until that fails or is replaced.</summary>
    async ValueTask SignalAsync(Func<string> describeProgress, CancellationToken token)
    {
        await using var cluster = await ConnectAsync(token);
        for (var first = cluster.Shards[0]; ; await platform.DelayAsync(PollInterval, token))
        {
            var signal = Signal with { Progress = describeProgress() };
            await first.Master.RunAsync(new("CLIENT", "SETNAME", signal.ToName()), token);
            await first.AssertUnchangedAsync(token);
        }
    }

    async Task<RestoreGrant> AwaitAsync(Server server, RestoreStage stage, CancellationToken token)
    {
        for (var deadline = platform.Now + GrantTimeout;
            platform.Now < deadline;
            await platform.DelayAsync(PollInterval, token))
        {
            if (await server.QueryAsync(RestoreGrant.Read, token) is { } grant && grant.Run == run
                && grant.Stage >= stage)
            {
                return grant;
            }
        }

        throw new TransferException(
            Failure.ClusterUnavailable,
            $"the restore has waited {GrantTimeout.TotalHours} hours for its grant on {server}: check the operator");
    }
}
