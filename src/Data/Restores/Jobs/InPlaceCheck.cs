using Slotwise.Data.Backups;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Previews what a restore would change in the running cluster, and checks that the keys fit.</summary>
sealed class InPlaceCheck(OperatorLink link, Import import, CheckedSource source, CancellationToken token)
{
    const int MaxWarningLength = 1000;

    readonly CheckedFiles _files = source.Files;
    readonly bool _isExact = import.FollowsDeletion;

    public async Task<RestorePreview> PreviewAsync(bool needsBackup)
    {
        await using var cluster = await link.ConnectAsync(token);
        foreach (var shard in needsBackup ? cluster.Shards : [])
        {
            // Throws if no server of the shard has the memory to fork for the backup that precedes the restore.
            SnapshotSources.Choose(shard);
        }

        var count = await CountAsync(cluster);
        await AssertFitsAsync(cluster, count);
        var live = _isExact ? await ChosenKeys.SumAsync(cluster, import.Choice, keys => keys.Count(), token) : 0;
        await cluster.AssertUnchangedAsync(token);
        var kept = _isExact ? count.Equal : count.Present;
        var deleted = Math.Max(0, live - count.Present);
        return new(source.Name, Added: _files.Keys - count.Present, Changed: count.Present - kept, deleted, kept)
        {
            Warning = BuildWarning(cluster, count.TtlRenewed),
        };
    }

    /// <summary>
    /// Checks again that the restored keys fit in memory, before the restore's first change. Clients may have added
    /// data since its preview.
    /// </summary>
    public async Task AssertFitsAsync()
    {
        await using var cluster = await link.ConnectAsync(token);
        await AssertFitsAsync(cluster, count: null);
    }

    /// <summary>
    /// Checks that each master has memory for the restored keys. If it could not take all of them, only those that it
    /// lacks count. Every key is looked up, as a sample could miss the one large value that causes eviction.
    /// </summary>
    async Task AssertFitsAsync(ConnectedCluster cluster, ChangeCount? count)
    {
        if (import.AllowsEviction)
        {
            return;
        }

        if (_isExact)
        {
            await ChosenKeys.SumAsync(cluster, import.Choice, keys => keys.AssertFits(_files), token);
            return;
        }

        foreach (var shard in cluster.Shards.Where(shard => !AllKeysFit(shard)))
        {
            count ??= await CountAsync(cluster);
            var used = (await shard.Master.QueryAsync(ServerCommands.Info("memory"), token)).UsedMemory;
            MemoryFit.AssertFits(shard, _files, count.MissingMemoryOf(shard.Node.Slots), used);
        }
    }

    bool AllKeysFit(Shard shard) => TransferException.Catch(() =>
        MemoryFit.AssertFits(shard, _files, _files.MemoryOf(shard.Node.Slots), shard.Master.Info.UsedMemory)) is null;

    async Task<ChangeCount> CountAsync(ConnectedCluster cluster)
    {
        import.Progress.Begin("counting", _files.Bytes);
        var count = new ChangeCount();
        var counting = Workers.Start(() => Array.ForEach(_files.Surveys, LookUp));
        await cluster.KeepAliveAsync(counting, token);
        await counting;
        return count;

        void LookUp(FileSurvey survey)
        {
            using var lookup = new KeyLookup(cluster, survey, _files.Target, count, token) { Compares = _isExact };
            lookup.Run(import.Loader, import.Progress);
        }
    }

    string? BuildWarning(ConnectedCluster cluster, long renewed)
    {
        var expired = _files.Surveys.Sum(survey => survey.Expired) - renewed;
        List<string> warnings = [.. _files.GapWarnings, .. source.Warnings];
        if (_isExact && renewed > 0)
        {
            warnings.Add($"{renewed:N0} of the deleted keys are alive only by a TTL that was renewed since: to keep "
                + "them, name their pattern with --except or in spec.except");
        }

        warnings.AddRange(
            from pattern in import.Choice.Patterns
            where _files.Surveys.All(survey => survey.Tally.HasNoMatchFor(pattern))
            select $"the pattern \"{pattern}\" matches no key of the source");
        warnings.AddRange(
            expired > 0 ? [$"{Plural.WithSeparators(expired, "key has", "keys have")} expired since"] : []);
        warnings.AddRange(
            from name in cluster.Masters.SelectMany(master => source.Functions.FindSurplus(master, token)).Distinct()
            select $"the function library {name} would be replaced or deleted");
        warnings.AddRange(_files.ListWarnings(replaces: false));
        return warnings is []
            ? null
            : string.Concat(KeyText.Redact(string.Join("; ", warnings)).Take(MaxWarningLength));
    }
}
