using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Backups;

/// <summary><c>slotwise import NAME FILE...</c></summary>
static class ImportCommand
{
    public static Command Build()
    {
        var (cluster, options) = (new ClusterArgument(), new TransferOptions());
        var names = new Argument<string[]>("FILE")
        {
            Description = "RDB files (plain, gzipped or zstd), or the folder of a backup",
            Arity = ArgumentArity.OneOrMore,
        };
        var from = new Option<string>("--from")
        {
            Description = TransferOptions.Places,
            HelpName = "STORE",
            DefaultValueFactory = _ => ".",
        };
        var replace = new Option<bool>("--replace") { Description = "Overwrite keys and functions that exist" };
        var evict = new Option<bool>("--allow-eviction") { Description = "Write the keys though they may not fit" };
        var command = new Command("import", "Brings RDB files into a running RedisCluster") { from, replace, evict };
        cluster.AddTo(command);
        command.Add(names);
        options.AddTo(command).SetAction(async (result, token) =>
        {
            using var store = options.Open(result, result.GetRequiredValue(from));
            var key = options.FindKey(result);
            var files = result.GetRequiredValue(names).SelectMany(name => Find(store, name, key, token)).ToList();
            await using var pictures = await cluster.OpenAsync(result, token);
            var import = new Import(TransferOptions.ServersOf(pictures))
            {
                Replaces = result.GetValue(replace),
                AllowsEviction = result.GetValue(evict),
            };
            var done = await TransferView.ShowAsync(
                import.Progress, () => import.RunAsync(files, token), import.DescribeRemainsAsync);
            options.Print(
                result, done, ImportJson.Default.ImportResult, one => TransferOptions.Describe(one, "imported"));
        });
        return command;
    }

    static RdbFile[] Find(IStore store, string name, EncryptionKey? key, CancellationToken token)
    {
        var (folder, path) = (name.TrimEnd('/'), Path.Combine(store.Place, name));
        AppendOnlyFiles.AssertNoneIn(path);
        return BackupId.Parse(Path.GetFileName(folder)) is not null || Directory.Exists(path)
            ? RdbFile.AllOf(store, new BackupCatalogue(store, token).Read(folder), key, token)
            : [RdbFile.Find(store, name, key, token)];
    }
}
