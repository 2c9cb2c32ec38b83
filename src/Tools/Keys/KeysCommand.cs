using Slotwise.Data;
using Slotwise.Data.Keys;
using Slotwise.Tools.Backups;
using Slotwise.Tools.Live;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Keys;

/// <summary><c>slotwise keys NAME</c>: shows which keys use the memory.</summary>
sealed class KeysCommand
{
    static readonly TimeSpan SampleTime = TimeSpan.FromSeconds(5);
    static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    readonly ClusterArgument _cluster = new();
    readonly TransferOptions _options = new();

    readonly Option<bool> _all = new("--all")
    {
        Description = "Measure every key, however long that takes [default: a sample of 5 seconds]",
    };

    readonly Option<string?> _backup = new("--backup")
    {
        Description = "Read this backup, or latest, and ask no server. NAME may then be a directory or a URL",
        HelpName = "ID",
    };

    public Command Build()
    {
        var command = new Command("keys", "Shows what fills the memory: prefixes and the largest keys")
        {
            _all, _backup,
        };
        _cluster.AddTo(command);
        _options.AddTo(command).SetAction(async (result, token) =>
        {
            var report = result.GetValue(_backup) is { } id
                ? await ReadBackupAsync(result, id, token)
                : await QueryServersAsync(result, token);
            var width = TextLayout.TerminalWidth ?? TextLayout.DefaultWidth;
            _options.Print(result, report, KeysJson.Default.KeysReport, one => one.Write(width).TrimEnd());
            return report is { Total.Keys: 0, Gaps: not [] } ? 1 : 0;
        });
        return command;
    }

    async Task<KeysReport> ReadBackupAsync(ParseResult result, string id, CancellationToken token)
    {
        await using var source = new BackupSource(result, _options, _cluster.Where);
        await source.OpenAsync(_cluster.GivenName(result), token);
        var backup = source.FindBackup(id, token);
        var key = await source.FindKeyAsync(backup, token);
        var progress = new TransferProgress();
        var tally = await TransferView.ShowAsync(
            progress, () => BackupKeys.ReadAsync(source.Store, backup, key, progress, token));
        return KeysReport.OfBackup(backup.Id, tally);
    }

    async Task<KeysReport> QueryServersAsync(ParseResult result, CancellationToken token)
    {
        await using var reader = await _cluster.OpenAsUserAsync(result, token);
        var login = await reader.FindClientLoginAsync(token);
        await using var sessions = new ServerSessions(login, ServerSessions.DefaultTimeout);
        var gaps = new DataGaps();
        var survey = new KeySurvey(gaps) { Budget = result.GetValue(_all) ? null : SampleTime };
        var running = survey.RunAsync(sessions.Of(await reader.ReadServersAsync(token)), token);
        while (await Task.WhenAny(running, Task.Delay(ProgressInterval, CancellationToken.None)) != running)
        {
            result.InvocationConfiguration.Error.WriteLine($"measured {survey.Queried:N0} keys so far");
        }

        await running;
        return KeysReport.OfServers($"{reader.Live.Name}", survey, gaps.Lines);
    }
}
