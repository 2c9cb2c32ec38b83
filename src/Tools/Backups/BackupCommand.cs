using System.Text.Json.Serialization;
using Slotwise.Data;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Replaying;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Backups;

/// <summary><c>slotwise backup</c>. With a directory or a URL, only <c>create</c> needs Kubernetes.</summary>
sealed class BackupCommand
{
    readonly TransferOptions _options = new();
    readonly LiveOptions _where = new();

    readonly Argument<string> _store =
        new("STORE") { Description = $"{TransferOptions.StoreHelp}; or the name of a RedisCluster or RedisBackup" };

    readonly Argument<string?> _id = new("ID")
    {
        Description = "The backup [default: that of the RedisBackup or of restoreFrom, or else latest]",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Build() => new("backup", "Creates, lists, verifies, exports and deletes backups")
    {
        new CreateBackupCommand().Build(),
        new BackupCommand().List(),
        new BackupCommand().Verify(),
        new BackupCommand().Export(),
        new BackupCommand().Delete(),
        StoreRelayPod.BuildCommand(),
        VerifyPod.BuildCommand(),
    };

    Command List()
    {
        var history = new Option<bool>("--history") { Description = "Only the seconds that can be restored" };
        var command = new Command("list", "Lists the complete backups and the history in a store") { _store, history };
        return WithSource(command, (result, source, token) =>
        {
            var isBroken = false;
            if (result.GetValue(history))
            {
                _options.Print(result, ReadHistories(), BackupJson.Default.HistoryListingArray, ShowHistories);
            }
            else
            {
                var backups = BackupListing.Read(source, Warn, token);
                _options.Print(result, backups, ManifestJson.Default.ManifestArray, ShowAll);
            }

            return Task.CompletedTask;

            HistoryListing[] ReadHistories() => HistoryListing.Read(source, Warn, token);

            string ShowHistories(HistoryListing[] all) => all is []
                ? $"There is no history in {source.Store.Location} that can be read."
                : string.Join("\n\n", all.Select(one => one.Describe()));

            string ShowAll(Manifest[] backups) => (backups, ReadHistories()) switch
            {
                ([], []) when isBroken => $"There are no backups in {source.Store.Location} that can be read.",
                ([], []) => BackupListing.DescribeNone(source, place => _options.Open(result, place), token),
                (_, []) => BackupListing.Table(backups),
                ([], var histories) => ShowHistories(histories),
                (_, var histories) => $"{BackupListing.Table(backups)}\n\n{ShowHistories(histories)}",
            };

            void Warn(TransferException error)
            {
                isBroken = true;
                result.InvocationConfiguration.Error.WriteLine(error.Message);
            }
        });
    }

    Command Verify()
    {
        _id.Description = "The backup or second [default: that of the RedisBackup or of restoreFrom, or else latest]";
        return new VerifyCommand(_store, _id).Build();
    }

    Command Export()
    {
        var to = new Option<string>("--to")
        {
            Description = "The directory for the files",
            HelpName = "DIRECTORY",
            Required = true,
        };
        var command = new Command("export", "Writes a backup as one plain RDB file for each shard") { _store, _id, to };
        return WithSource(command, async (result, source, token) =>
        {
            var directory = result.GetRequiredValue(to);
            if (directory is "" or "-" || BackupSource.IsUrl(directory))
            {
                throw new UserErrorException($"--to \"{directory}\": name a directory of this machine");
            }

            var backup = source.FindBackup(result.GetValue(_id), token);
            var export = new BackupExport(source.Store, backup, await source.FindKeyAsync(backup, token));
            var done = await TransferView.ShowAsync(export.Progress, () => export.RunAsync(directory, token));
            if (!backup.Consistent)
            {
                Console.Error.WriteLine("Warning: the backup's shards are of different moments.");
            }

            _options.Print(result, done, BackupJson.Default.ExportResult, Describe);
        });
    }

    Command Delete()
    {
        var force = new Option<bool>("--force") { Description = "Delete it though it is pinned or held" };
        _id.Description = "The backup [default: that of the RedisBackup]";
        var command = new Command("delete", "Deletes the files of one backup") { _store, _id, force };
        return WithSource(command, async (result, source, token) =>
        {
            var text = source.ChooseId(result.GetValue(_id)) ?? "";
            if (BackupId.Parse(text) is not { } id || $"{id}" != text)
            {
                throw new UserErrorException($"ID \"{text}\": give a complete id, as slotwise backup list shows it");
            }

            var done = await new DeleteRun(source, id, result.GetValue(force), token).RunAsync();
            _options.Print(result, done, BackupJson.Default.DeleteResult, Describe);
        });
    }

    Command WithSource(Command command, Func<ParseResult, BackupSource, CancellationToken, Task> run)
    {
        _where.AddTo(_options.AddTo(command));
        command.SetAction(async (result, token) =>
        {
            await using var source = new BackupSource(result, _options, _where);
            await source.OpenAsync(result.GetRequiredValue(_store), token);
            await run(result, source, token);
        });
        return command;
    }

    static string Describe(ExportResult done) =>
        string.Join('\n', done.Files.Select(Describe).Prepend($"exported {done.Id}"));

    static string Describe(ExportedFile file) => file.Keys is { } keys
        ? $"{file.Path}: {Plural.WithSeparators(keys, "key")} ({ByteText.Of(file.Bytes)})"
        : $"{file.Path}: as {file.Server} wrote it ({ByteText.Of(file.Bytes)}), since Slotwise cannot parse it";

    static string Describe(DeleteResult done) =>
        (done.Files == 0 ? $"{done.Id} was gone already" : $"deleted {done.Id} ({ByteText.Of(done.Bytes)})")
        + string.Concat(done.Expired.Select(name => $"; RedisBackup {name} is marked as Expired"));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(ExportResult))]
[JsonSerializable(typeof(HistoryListing[]))]
[JsonSerializable(typeof(DeleteResult))]
[JsonSerializable(typeof(VerifiedSecond))]
[JsonSerializable(typeof(CreatedBackupResult))]
sealed partial class BackupJson : JsonSerializerContext;
