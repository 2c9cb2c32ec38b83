using Slotwise.Data;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores;
using Slotwise.Entities.Validation;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Backups;

sealed class VerifyCommand(Argument<string> store, Argument<string?> id)
{
    readonly TransferOptions _options = new();
    readonly LiveOptions _where = new();

    readonly Option<string?> _time = new("--time")
    {
        Description = "Replay this second of the history, or latest",
        HelpName = "TIME",
    };

    readonly Option<string?> _cluster = new("--cluster")
    {
        Description = "With --time: whose history, where the store has several",
        HelpName = "NAME",
    };

    public Command Build()
    {
        var command = new Command("verify", "Reads a backup back, or replays a second, and changes nothing")
        {
            store, id, _time, _cluster,
        };
        _where.AddTo(_options.AddTo(command));
        command.SetAction(async (result, token) =>
        {
            await using var source = new BackupSource(result, _options, _where);
            var isSecond = result.GetValue(_time) is not null || HistoryCatalogue.IsMomentId(result.GetValue(id) ?? "");
            await (isSecond ? VerifySecondAsync(result, source, token) : VerifyBackupAsync(result, source, token));
        });
        return command;
    }

    static string Describe(VerifiedSecond verified) => string.Join(
        '\n',
        [
            $"{HistoryTime.Format(verified.At)} can be restored, with {Plural.WithSeparators(verified.Keys, "key")}",
            $"Its id is {verified.Id}",
            .. verified.Warnings.Select(warning => $"Warning: {warning}."),
            .. verified.Doubts.SelectMany(uncertain => uncertain.Keys.Select(key => $"  {key}")
                .Prepend($"Warning: these keys may get other values than they had, as {uncertain.Cause}:")),
        ]);

    async Task VerifyBackupAsync(ParseResult result, BackupSource source, CancellationToken token)
    {
        if (result.GetValue(_cluster) is { } cluster)
        {
            throw new UserErrorException($"{_cluster.Name} {cluster}: needs --time; for a backup, give its id");
        }

        await source.OpenAsync(result.GetRequiredValue(store), token);
        var backup = source.FindBackup(result.GetValue(id), token);
        var key = await source.FindKeyAsync(backup, token);
        var progress = new TransferProgress();
        var read = await TransferView.ShowAsync(
            progress, () => BackupCheck.VerifyAsync(source.Store, backup, key, progress, token));
        _options.Print(result, read, ManifestJson.Default.Manifest, TransferOptions.Describe);
    }

    /// <summary>
    /// Verifies that a point in time can be restored, by replaying the archived writes up to it. If the user gave a
    /// local encryption key, the replay runs locally, as that key is never sent to a pod.
    /// </summary>
    async Task VerifySecondAsync(ParseResult result, BackupSource source, CancellationToken token)
    {
        var (time, given) = (result.GetValue(_time), result.GetValue(id));
        if (time is not null
            && (given is null ? RestoreTime.FindError(time) : "excludes an ID: leave one out") is { } mistake)
        {
            throw new UserErrorException($"{_time.Name} \"{time}\" {mistake}");
        }

        var place = result.GetRequiredValue(store);
        var named = await source.FindNamedAsync(place, token);
        if (named?.Id is not null)
        {
            throw new UserErrorException($"{place} is a RedisBackup, which has no history: name its RedisCluster");
        }

        var wanted = new JobSource(given, result.GetValue(_cluster) ?? named?.Owner, []) { Time = time };
        var verified = named is not null && _options.FindKey(result) is null
            ? await VerifyPod.RunAsync(source.Writer, named, wanted, token)
            : await ReplayLocallyAsync(result, source, wanted, token);
        _options.Print(result, verified, BackupJson.Default.VerifiedSecond, Describe);
    }

    async Task<VerifiedSecond> ReplayLocallyAsync(
        ParseResult result, BackupSource source, JobSource wanted, CancellationToken token)
    {
        await source.OpenAsync(result.GetRequiredValue(store), token);
        var second = new RestoreSource(source.Store, _options.FindKey(result))
        {
            Id = wanted.Id,
            Time = wanted.Time is { } time ? RestoreTime.Parse(time) : null,
            WantsNewestSecond = wanted.Time == RestoreTime.Latest,
            Cluster = wanted.Cluster,
            ReplayHosts = [.. ProcessHost.FindOnPath()],
        };
        var ns = wanted.Cluster == source.Named?.Owner ? source.Named?.OwnerNamespace : null;
        var progress = new TransferProgress();
        return await TransferView.ShowAsync(
            progress, () => Task.FromResult(SecondCheck.Run(second, ns, progress, token)));
    }
}
