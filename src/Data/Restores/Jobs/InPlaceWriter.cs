using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>
/// One attempt of a RedisRestore to write its keys to the running cluster. It can safely follow an interrupted attempt.
/// </summary>
sealed class InPlaceWriter(OperatorLink link, Import import, CheckedSource source, CancellationToken token)
{
    public async Task<ImportResult> AddAsync()
    {
        await using var cluster = await link.ConnectAsync(token);
        await link.AwaitAsync(cluster, RestoreStage.Writing, onReplicas: false, token);
        var leftOut = cluster.Masters.SelectMany(master => source.Functions.AddTo(master, token)).Distinct().ToList();
        var result = await import.WriteAsync(cluster, source.Files, token);

        // Keys that expired in the backup may live on in the cluster with a new TTL, so they only get a warning.
        string[] outdated = result.Expired > 0
            ? [$"the source has {Plural.WithSeparators(result.Expired, "more key")} whose original TTL has expired"]
            : [];
        return result with
        {
            Warnings = [.. outdated, .. source.Warnings, .. result.Warnings, .. leftOut],
            LeftBehind = 0,
            Expired = 0,
        };
    }

    /// <summary>Replaces the selected keys. It deletes first, so old and new keys never coexist in memory.</summary>
    /// <param name="onBegun">Called after the restore is marked as begun, before any deletion. It may warn.</param>
    public async Task<ImportResult> ReplaceAsync(Func<string?> onBegun)
    {
        await using var cluster = await link.ConnectAsync(token);
        await link.AwaitAsync(cluster, RestoreStage.Writing, onReplicas: true, token);
        var guard = new ExactRestoreGuard(cluster, token);
        await guard.BeginAsync();
        var recording = Task.Run(onBegun, token);
        await cluster.KeepAliveAsync(recording, token);
        var warning = await recording;
        import.Progress.Begin("deleting the chosen keys");
        await ChosenKeys.SumAsync(cluster, import.Choice, keys => keys.Delete(), token);
        foreach (var master in cluster.Masters)
        {
            source.Functions.DeleteSurplus(master, token);
        }

        var adding = AddAsync();
        await cluster.KeepAliveAsync(adding, token);
        var result = await adding;
        import.Progress.Begin("checking the result");
        var present = await ChosenKeys.SumAsync(cluster, import.Choice, keys => keys.Count(), token);
        AssertArrived(cluster, present, result.Kept);
        result = result.WithoutOwnKeys(source.Files, present);
        await guard.FinishAsync();
        return warning is null ? result : result with { Warnings = [.. result.Warnings, warning] };
    }

    void AssertArrived(ConnectedCluster cluster, long present, long kept)
    {
        var mayEvict = import.AllowsEviction || cluster.Shards.Any(shard => MemoryFit.IsNewCache(shard, source.Files));
        var minimum = mayEvict ? 0 : source.Files.Surveys.Sum(survey => survey.PersistentKeys) - kept;
        if (present < minimum)
        {
            throw new TransferException(
                Failure.Interrupted,
                $"the masters have {present:N0} of at least {Plural.WithSeparators(minimum, "key")}");
        }
    }
}
