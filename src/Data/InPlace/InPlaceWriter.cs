using Slotwise.Data.Restores;
using Slotwise.Data.Servers;

namespace Slotwise.Data.InPlace;

/// <summary>One attempt to bring the keys into the running cluster. It can follow any interrupted attempt.</summary>
sealed class InPlaceWriter(OperatorLink link, Import import, CheckedSource source, CancellationToken token)
{
    public async Task<ImportResult> AddAsync()
    {
        await using var cluster = await link.ConnectAsync(token);
        await link.AwaitAsync(cluster, RestoreStage.Writing, onReplicas: false, token);
        var leftOut = cluster.Masters.SelectMany(master => source.Functions.AddTo(master, token)).Distinct().ToList();
        var result = await import.WriteAsync(cluster, source.Files, token);
        return result with { Warnings = [.. source.Warnings, .. result.Warnings, .. leftOut], LeftBehind = 0 };
    }

    /// <summary>Deletes first, so that old and new keys never need memory together.</summary>
    public async Task<ImportResult> ReplaceAsync()
    {
        await using var cluster = await link.ConnectAsync(token);
        await link.AwaitAsync(cluster, RestoreStage.Writing, onReplicas: true, token);
        var guard = new ExactGuard(cluster, token);
        await guard.BeginAsync();
        import.Progress.Begin("deleting the chosen keys");
        await ChosenKeys.SumAsync(cluster, import.Choice, keys => keys.Delete(), token);
        foreach (var master in cluster.Masters)
        {
            source.Functions.DeleteSurplus(master, token);
        }

        var adding = AddAsync();
        await cluster.KeepAliveAsync(adding, token);
        var result = await adding;
        await AssertArrivedAsync(cluster, result);
        await guard.FinishAsync();
        return result;
    }

    async Task AssertArrivedAsync(ConnectedCluster cluster, ImportResult result)
    {
        import.Progress.Begin("checking the result");
        var mayEvict = import.AllowsEviction || cluster.Shards.Any(shard => MemoryFit.IsNewCache(shard, source.Files));
        var least = mayEvict ? 0 : source.Files.Surveys.Sum(survey => survey.Lasting) - result.Kept;
        var present = await ChosenKeys.SumAsync(cluster, import.Choice, keys => keys.Count(), token);
        if (present < least)
        {
            throw new TransferException(
                Failure.Interrupted, $"the masters have {present:N0} of at least {Plural.Grouped(least, "key")}");
        }
    }
}
