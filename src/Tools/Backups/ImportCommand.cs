using Slotwise.Data.Catalogue;
using Slotwise.Data.Files;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Writing;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Backups;

sealed class ImportCommand
{
    readonly ClusterArgument _cluster = new();
    readonly TransferOptions _options = new();

    readonly Argument<string[]> _names = new("FILE")
    {
        Description = "RDB or append-only files, folders, archives, their URLs in a store, a backup's id, latest, or -",
        Arity = ArgumentArity.OneOrMore,
    };

    readonly Option<string> _from = new("--from")
    {
        Description = TransferOptions.StoreHelp,
        HelpName = "STORE",
        DefaultValueFactory = _ => ".",
    };

    readonly Option<int?> _database = new Option<int?>("--database")
    {
        Description = "Take only this database, which arrives as database 0",
        HelpName = "N",
    }.Within(0, int.MaxValue, "0 or more");

    readonly Option<string[]> _keys = new("--keys")
    {
        Description = "Take only keys that match, as in 'cart:*'; may be repeated",
        HelpName = "PATTERN",
    };

    readonly Option<bool> _replace = new("--replace") { Description = "Overwrite keys and functions that exist" };
    readonly Option<bool> _evict = new("--allow-eviction") { Description = "Write the keys though they may not fit" };

    public static Command Build() => new ImportCommand().ToCommand();

    static async Task<IReadOnlyList<RdbFile>> ReplayAsync(
        InputFiles input, ClusterReader reader, CancellationToken token)
    {
        // Fail on a wrong cluster name or a missing password now, not after the slow replay of the AOF files.
        await reader.FindClientLoginAsync(token);
        using var api = reader.Live.Api.OpenForWriting();
        await using var pod = new ReplayPod(api, await reader.Live.ReadResourceAsync(token));
        return input.Finish([.. ProcessHost.FindOnPath(), pod]);
    }

    Command ToCommand()
    {
        var command = new Command("import", "Brings the keys of files or of a backup into a running RedisCluster")
        {
            _from, _database, _keys, _replace, _evict,
        };
        _cluster.AddTo(command);
        command.Add(_names);
        _options.AddTo(command).SetAction(RunAsync);
        return command;
    }

    async Task RunAsync(ParseResult result, CancellationToken token)
    {
        var choice = ReadChoice(result);
        await using var reader = await _cluster.OpenAsync(result, token);
        var import = new Import(TransferOptions.ServersOf(reader))
        {
            Replaces = result.GetValue(_replace),
            AllowsEviction = result.GetValue(_evict),
            Choice = choice,
        };
        using var sources = new ImportSources(result.GetRequiredValue(_from), place => _options.Open(result, place));
        using var input = new InputFiles(_options.FindKey(result), import.Progress, token);
        var done = await TransferView.ShowAsync(import.Progress, ImportAsync, import.DescribeLeftoversAsync);
        _options.Print(result, done, ImportJson.Default.ImportResult, one => TransferOptions.Describe(one, "imported"));

        async Task<ImportResult> ImportAsync()
        {
            foreach (var name in result.GetRequiredValue(_names).Distinct())
            {
                sources.AddTo(input, name);
            }

            return await import.RunAsync(await ReplayAsync(input, reader, token), token);
        }
    }

    KeyChoice ReadChoice(ParseResult result)
    {
        var patterns = result.GetValue(_keys) ?? [];
        return patterns.Length <= KeyChoice.MaxPatterns
            && patterns.All(pattern => pattern.Length is > 0 and <= KeyChoice.MaxPatternLength)
                ? new KeyChoice(result.GetValue(_database), patterns)
                : throw new UserErrorException(
                    $"--keys: give at most {KeyChoice.MaxPatterns} patterns of 1 to {KeyChoice.MaxPatternLength} "
                    + "characters, as in --keys 'cart:*'");
    }
}
