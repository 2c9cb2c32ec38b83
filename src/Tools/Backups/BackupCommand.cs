using Slotwise.Data;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Reconcilers.Status;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Backups;

/// <summary><c>slotwise backup</c>. Listing and verifying need only the store, and no Kubernetes.</summary>
static class BackupCommand
{
    public static Command Build() =>
        new("backup", "Creates, lists and verifies backups") { Create(), List(), Verify() };

    static Command Create()
    {
        var (cluster, options) = (new ClusterArgument(), new TransferOptions());
        var to =
            new Option<string>("--to") { Description = TransferOptions.Places, HelpName = "STORE", Required = true };
        var command = new Command("create", "Copies all shards at one moment, and reads the copy back") { to };
        cluster.AddTo(command);
        options.AddTo(command).SetAction(async (result, token) =>
        {
            using var store = options.Open(result, result.GetRequiredValue(to));
            await using var pictures = await cluster.OpenAsync(result, token);
            var resource = (await pictures.ReadAsync(token)).Resource;
            var (name, createdAt) = (NamespacedName.Of(resource), resource.Metadata.CreationTimestamp!.Value);
            var owner = BackupOwner.Of(name.Name, JobSecret.IdentityOf(resource, live: null), createdAt);
            var backup = new Backup(TransferOptions.ServersOf(pictures), store, name.Namespace, owner)
            {
                Key = options.FindKey(result),
                IsPinned = true,
                IsOfStandby = resource.Status?.Conditions.Any(one =>
                    one is { Type: Conditions.Promotable } or { Type: Conditions.ReadOnly, Reason: "Standby" }) == true,
            };
            var made = await TransferView.ShowAsync(
                backup.Progress, () => backup.RunAsync(token), () => Task.FromResult(backup.DescribeRemains()));
            backup.Warnings.ForEach(result.InvocationConfiguration.Error.WriteLine);
            options.Print(result, made, ManifestJson.Default.Manifest, TransferOptions.Describe);
        });
        return command;
    }

    static Command List()
    {
        var (place, options) = (StoreArgument(), new TransferOptions());
        var command = new Command("list", "Lists the complete backups in a store, the oldest first") { place };
        options.AddTo(command).SetAction((result, token) =>
        {
            using var store = options.Open(result, result.GetRequiredValue(place));
            var errors = result.InvocationConfiguration.Error;
            var all = new BackupCatalogue(store, token).List("", broken => errors.WriteLine(broken.Message));
            options.Print(result, [.. all], ManifestJson.Default.ManifestArray, Table);
            return Task.CompletedTask;
        });
        return command;
    }

    static Command Verify()
    {
        var (place, options) = (StoreArgument(), new TransferOptions());
        var id = new Argument<string>("ID") { Description = "The backup", DefaultValueFactory = _ => "latest" };
        var command = new Command("verify", "Reads a backup back: its checksums and every record") { place, id };
        options.AddTo(command).SetAction(async (result, token) =>
        {
            using var store = options.Open(result, result.GetRequiredValue(place));
            var (progress, key) = (new TransferProgress(), options.FindKey(result));
            var catalogue = new BackupCatalogue(store, token);
            var backup = catalogue.Find(result.GetRequiredValue(id));
            if (result.GetValue(id) == BackupCatalogue.Latest && catalogue.WarnOfFuller(backup) is { } warning)
            {
                await result.InvocationConfiguration.Error.WriteLineAsync($"Warning: {warning}.");
            }

            var read = await TransferView.ShowAsync(
                progress, () => BackupCheck.VerifyAsync(store, backup, key, progress, token));
            options.Print(result, read, ManifestJson.Default.Manifest, TransferOptions.Describe);
        });
        return command;
    }

    static Argument<string> StoreArgument() => new("STORE") { Description = TransferOptions.Places };

    static string Table(Manifest[] backups)
    {
        string[][] rows =
        [
            ["ID", "NAMESPACE", "KEYS", "SIZE", "NOTES"],
            .. backups.Select(one => new[] { one.Id, one.Namespace, $"{one.Keys}", ByteText.Of(one.Bytes), Note(one) }),
        ];
        return backups.Length == 0
            ? "There are no backups there. Check the prefix: it is that of spec.backup.store."
            : TextLayout.Table(rows, TextLayout.TerminalWidth).TrimEnd();
    }

    static string Note(Manifest backup)
    {
        string?[] notes =
        [
            backup.Consistent ? null : "inconsistent",
            backup.Verified == Verification.Records ? null : "checksums only",
            backup.Encrypted ? "encrypted" : null,
        ];
        return string.Join(", ", notes.OfType<string>().DefaultIfEmpty("-"));
    }
}
