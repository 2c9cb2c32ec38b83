using Slotwise.Applications;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Load;

/// <summary>
/// Runs <c>slotwise load</c>: writes keys and publishes messages for the given time, or until Ctrl-C, then verifies all
/// writes. The map translates announced addresses to reachable ones. The credentials are null without a password.
/// </summary>
sealed class LoadRun(
    Func<CancellationToken, Task<ClusterSnapshot>> readAsync,
    RedisCredentials? credentials,
    IReadOnlyDictionary<RedisEndpoint, RedisEndpoint> map,
    LedgerOptions options,
    TimeSpan? length,
    TimeProvider time)
{
    static readonly TimeSpan ShowInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time limit for reading all keys back at the end of a load test. It is enough for a failover, and the most
    /// that a user waits after Ctrl-C.
    /// </summary>
    static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(25);

    static readonly TimeSpan CleanupTimeout = TimeSpan.FromSeconds(10);

    volatile ClusterSnapshot? _snapshot;

    /// <summary>Runs a load test: writes keys, reads them all back, and deletes them if the test passed.</summary>
    /// <param name="show">Displays the progress. Called about once a second, one call at a time.</param>
    /// <param name="interrupted">Stops the writing. Acknowledged writes are still checked.</param>
    /// <returns>The last report.</returns>
    /// <exception cref="UserErrorException">The cluster cannot be reached.</exception>
    public async Task<LedgerReport> RunAsync(Action<LoadProgress> show, CancellationToken interrupted)
    {
        var snapshot = await RefreshAsync(interrupted);
        await using var client = await ConnectAsync(snapshot, interrupted);
        var shards = new PodShards(snapshot);
        var ledger = new Ledger(new ClusterLedgerClient(client, shards.ShardAt), options, time);
        var messages = new PubSubProbe(client, options.Prefix, time);
        LedgerReport Report() => ledger.Report with { PubSub = messages.Report };

        using var timer = length is { } duration ? new CancellationTokenSource(duration, time) : new CancellationTokenSource();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, interrupted);
        using var stopWatching = new CancellationTokenSource();
        var following = shards.WatchAsync(client, RefreshAsync, time, stopWatching.Token);
        await ShowWhileAsync(Task.WhenAll(ledger.WriteAsync(stop.Token), messages.RunAsync(stop.Token)), () => show(new LoadProgress("writing", Report())));

        using var deadline = new CancellationTokenSource(CheckTimeout, time);
        await ShowWhileAsync(ledger.CheckAsync(deadline.Token), () => show(new LoadProgress("reading back", Report())));
        var report = Report();

        // Delete the test keys only if no value was lost, wrong or unreadable. Otherwise keep them for investigation.
        if (report.IsClean)
        {
            using var cleanup = new CancellationTokenSource(CleanupTimeout, time);
            await ShowWhileAsync(
                ledger.RemoveAsync(cleanup.Token), () => show(new LoadProgress("removing the keys", report)));
        }

        await stopWatching.CancelAsync();
        await following;
        return report;
    }

    async Task<ApplicationClient> ConnectAsync(ClusterSnapshot snapshot, CancellationToken cancellationToken)
    {
        var seeds = snapshot.Seeds;
        if (seeds.Count == 0)
        {
            throw new UserErrorException($"{ClusterText.Headline(snapshot)}: no pod has an address yet");
        }

        if (snapshot.Forward is not null && map.Count == 0)
        {
            Console.Error.WriteLine("The pods are reached through the API server, which adds to all times.");
        }

        var settings = ApplicationClientOptions.Default with
        {
            Remap = MapEndpoint,

            // All pod IPs may change at once, so let the client look up new ones, as an application does by DNS.
            FindSeedsAsync = FindSeedsAsync,
        };
        try
        {
            return await ApplicationClient.ConnectAsync(seeds, credentials, settings, cancellationToken);
        }
        catch (RedisException error)
        {
            throw new UserErrorException(
                $"no server of {ClusterText.Headline(snapshot)} answers from here ({error.Message}): run this where "
                + "the pods' addresses can be reached, ask for a role that allows get and create on pods/portforward, "
                + "or forward ports and say so with --map",
                error);
        }
    }

    /// <summary>Reads the cluster, and keeps the result to resolve hostnames to pod addresses.</summary>
    async Task<ClusterSnapshot> RefreshAsync(CancellationToken cancellationToken) =>
        _snapshot = await readAsync(cancellationToken);

    RedisEndpoint MapEndpoint(RedisEndpoint announced) =>
        (_snapshot! with { Forward = null }).MapEndpoint(announced) is var reached
        && map.TryGetValue(reached with { Tls = null }, out var given)
            ? given with { Tls = reached.Tls }
            : _snapshot!.MapEndpoint(announced);

    async Task<IReadOnlyList<RedisEndpoint>> FindSeedsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await RefreshAsync(cancellationToken)).Seeds;
        }
        catch (Exception error) when (error is not OperationCanceledException && ErrorText.TryDescribe(error) is not null)
        {
            return []; // The API server is unreachable too. The next command retries.
        }
    }

    async Task ShowWhileAsync(Task work, Action show)
    {
        while (!work.IsCompleted)
        {
            await Task.WhenAny(work, Task.Delay(ShowInterval, time));
            show();
        }

        await work;
    }
}

/// <summary>A load test's current phase, such as "writing" or "reading back", and its results so far.</summary>
sealed record LoadProgress(string Phase, LedgerReport Report);
