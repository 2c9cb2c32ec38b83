using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Stores;
using Slotwise.Reconcilers.Status;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Backups;

sealed class CreateBackupCommand
{
    readonly ClusterArgument _cluster = new();
    readonly TransferOptions _options = new();

    readonly Option<string?> _to = new("--to")
    {
        Description = $"{TransferOptions.StoreHelp} [default: the cluster's store, by a RedisBackup]",
        HelpName = "STORE",
    };

    readonly Option<string> _sse = new Option<string>("--sse") { Description = "How S3 encrypts the files" }
        .AcceptOnlyFromAmong("AES256", "aws:kms", "aws:kms:dsse");

    readonly Option<string?> _kmsKey =
        new("--sse-kms-key-id") { Description = "The KMS key with which S3 encrypts the files", HelpName = "KEY" };

    public Command Build()
    {
        var command =
            new Command("create", "Copies all shards at one moment, and reads the copy back") { _to, _sse, _kmsKey };
        _cluster.AddTo(command);
        _options.AddTo(command).SetAction((result, token) =>
        {
            CheckEncryption(result);
            return result.GetValue(_to) is { } place
                ? CopyAsync(result, place, token)
                : RequestBackupAsync(result, token);
        });
        return command;
    }

    void CheckEncryption(ParseResult result)
    {
        var isToS3 = result.GetValue(_to)?.StartsWith("s3://", StringComparison.Ordinal) == true;
        if ((result.GetValue(_sse) ?? result.GetValue(_kmsKey)) is not null && !isToS3)
        {
            throw new UserErrorException("--sse and --sse-kms-key-id need --to s3://BUCKET/PREFIX");
        }

        if (result.GetValue(_kmsKey) is { } key && (key.Length == 0 || result.GetValue(_sse) == "AES256"))
        {
            throw new UserErrorException($"--sse-kms-key-id \"{key}\": give a key's id, and leave out --sse AES256");
        }

        if (result.GetValue(_to) is null && _options.FindKey(result) is not null)
        {
            throw new UserErrorException("--encryption-key-file needs --to: a Job uses store.encryptionSecret");
        }
    }

    async Task RequestBackupAsync(ParseResult result, CancellationToken token)
    {
        await using var source = new BackupSource(result, _options, _cluster.Where);
        var report = await RedisBackupRun.RunAsync(source, _cluster.NameIn(result), token);
        var made = report.Backup!;
        var created = new CreatedBackupResult(
            report.Resource!, made.Id, made.TakenAt, made.Consistent, made.Keys, made.Bytes, made.Verified);
        _options.Print(result, created, BackupJson.Default.CreatedBackupResult, _ => report.Message);
    }

    IStore Open(ParseResult result, string place)
    {
        var address = _options.AddressOf(result, place) with
        {
            ServerSideEncryption = result.GetValue(_sse),
            KmsKeyId = result.GetValue(_kmsKey),
        };
        return address.Open();
    }

    async Task CopyAsync(ParseResult result, string place, CancellationToken token)
    {
        using var store = Open(result, place);
        await using var reader = await _cluster.OpenAsync(result, token);
        var resource = (await reader.ReadAsync(token)).Resource;
        var name = NamespacedName.Of(resource);
        var createdAt = resource.Metadata.CreationTimestamp!.Value;
        var owner = BackupOwner.Of(name.Name, JobSecret.IdentityOf(resource, live: null), createdAt);
        var backup = new Backup(TransferOptions.ServersOf(reader), store, name.Namespace, owner)
        {
            Key = _options.FindKey(result),
            IsPinned = true,
            IsStandby = resource.Status?.Conditions.Any(one =>
                one is { Type: Conditions.Promotable } or { Type: Conditions.ReadOnly, Reason: "Standby" }) == true,
        };
        var made = await TransferView.ShowAsync(
            backup.Progress, () => backup.RunAsync(token), () => Task.FromResult(backup.DescribeLeftovers()));
        backup.Warnings.ForEach(result.InvocationConfiguration.Error.WriteLine);
        _options.Print(result, made, ManifestJson.Default.Manifest, TransferOptions.Describe);
    }
}
