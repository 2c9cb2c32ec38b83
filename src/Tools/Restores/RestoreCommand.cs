using System.Security.Cryptography;
using System.Text.Json;
using Slotwise.Data.Catalogue;
using Slotwise.Entities.Json;
using Slotwise.Entities.Validation;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Restores;

sealed class RestoreCommand
{
    readonly LiveOptions _where = new();
    readonly Argument<string> _name = new("NAME") { Description = "The name of the RedisCluster" };

    readonly Option<string?> _backup = new("--backup") { Description = "A RedisBackup", HelpName = "NAME" };

    readonly Option<string?> _id = new("--id")
    {
        Description = "A backup in the cluster's store, latest or before-loss [default: latest]",
        HelpName = "ID",
    };

    readonly Option<string?> _time = new("--time")
    {
        Description = "A second of the cluster's history, with its zone, as in 2027-01-12T09:41:07Z",
        HelpName = "TIME",
    };

    readonly Option<string[]> _keys = new("--keys")
    {
        Description = "Only keys that match, as in 'cart:*'; may be repeated",
        HelpName = "PATTERN",
    };

    readonly Option<string[]> _except = new("--except")
    {
        Description = "Leave keys that match as they are, as in 'session:*'; may be repeated",
        HelpName = "PATTERN",
    };

    readonly Option<string?> _secret = new("--encryption-secret")
    {
        Description = "The Secret and its entry with a former encryption key",
        HelpName = "NAME/KEY",
    };

    readonly Option<string?> _slots =
        new("--slots") { Description = "Only the keys of these slots, as in 0-5460,6000", HelpName = "SLOTS" };

    readonly Option<string> _mode = new Option<string>("--mode")
    {
        Description = "Missing only adds keys. Exact also overwrites and deletes, and refuses clients meanwhile",
        DefaultValueFactory = _ => nameof(RestoreMode.Missing),
    }.AcceptOnlyFromAmong(Enum.GetNames<RestoreMode>());

    readonly Option<bool> _dryRun =
        new("--dry-run") { Description = "Only count what would be added, changed and deleted" };

    readonly Option<bool> _yes =
        new("--yes") { Description = "Skip the countdown; approve Exact, unless it deletes more than its source has" };

    readonly Option<string> _output = JsonOutput.NewOption();

    public static Command Build() => new RestoreCommand().ToCommand();

    /// <summary>
    /// Returns a unique name for a RedisRestore. The operator would take a reused name for an old restore that a GitOps
    /// tool has applied again.
    /// </summary>
    public static string NewName(string cluster, DateTimeOffset now) =>
        $"{cluster}-{now:yyyyMMdd-HHmmss}-{RandomNumberGenerator.GetHexString(6, lowercase: true)}";

    Command ToCommand()
    {
        var command = new Command("restore", "Brings a backup or an earlier second into a running RedisCluster")
        {
            _name, _backup, _id, _time, _keys, _except, _slots, _secret, _mode, _dryRun, _yes, _output,
        };
        _where.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    async Task RunAsync(ParseResult result, CancellationToken token)
    {
        RefuseBoth(result, _backup, _id);
        RefuseBoth(result, _keys, _slots);
        RefuseBoth(result, _backup, _time);
        RefuseBoth(result, _id, _time);
        if (result.GetValue(_time) is { } time && RestoreTime.FindError(time) is { } mistake)
        {
            throw new UserErrorException($"{_time.Name} \"{time}\" {mistake}");
        }

        var (configuration, cluster) = _where.Locate(result, result.GetRequiredValue(_name));
        using var api = new LiveApi(configuration);
        await api.GetClusterAsync(cluster, token);
        using var writer = api.OpenForWriting();
        var name = NewName(cluster.Name, DateTimeOffset.UtcNow);
        var restore = new RedisRestore
        {
            Metadata = new() { Name = name, NamespaceProperty = cluster.Namespace },
            Spec = ReadSpec(result, cluster.Name),
        };
        var hasSource = new Option[] { _backup, _id, _time }.Any(option => result.GetResult(option) is not null);
        if (!hasSource && restore.Spec is { Mode: RestoreMode.Missing, DryRun: not true })
        {
            var asks = Confirmation.IsPossible && !Console.IsErrorRedirected && !result.GetValue(_yes);
            await DefaultSourceQuestion.ConfirmAsync(
                restore.Spec,
                result.InvocationConfiguration.Error,
                asks ? question => Confirmation.AskAsync(question, token) : null);
        }

        var run = new RedisRestoreRun(writer, result.InvocationConfiguration.Error, TimeProvider.System)
        {
            IsApproved = result.GetValue(_yes),
            Input = Console.IsInputRedirected ? null : Console.In,
            Keys = new(api, cluster, result.InvocationConfiguration.Error),
        };
        var status = await run.RunAsync(restore, token);

        // Do not word-wrap the status message, as it may end with a command for the user to copy.
        result.InvocationConfiguration.Output.WriteLine(result.GetValue(_output) == "json"
            ? JsonSerializer.Serialize(status, RedisClusterJson.Default.RedisRestoreStatus)
            : CommandHints.AddContext($"{status.Conditions[0].Message}"));
    }

    static void RefuseBoth(ParseResult result, Option first, Option second)
    {
        if (result.GetResult(first) is not null && result.GetResult(second) is not null)
        {
            throw new UserErrorException($"{first.Name} and {second.Name} cannot be combined: leave one out");
        }
    }

    SecretKeyReference? ReadSecret(ParseResult result) => result.GetValue(_secret)?.Split('/') switch
    {
        null => null,
        [[_, ..] name, [_, ..] key] => new() { Name = name, Key = key },
        _ => throw new UserErrorException(
            $"{_secret.Name} \"{result.GetValue(_secret)}\": write NAME/KEY, as in backup-key/former"),
    };

    RedisRestoreSpec ReadSpec(ParseResult result, string cluster) => new()
    {
        Cluster = cluster,
        From = result.GetValue(_backup) is { } backup ? new() { Backup = backup, EncryptionSecret = ReadSecret(result) }
            : result.GetValue(_time) is { } time ? new() { Time = time, EncryptionSecret = ReadSecret(result) }
            : new() { Id = result.GetValue(_id) ?? BackupCatalogue.Latest, EncryptionSecret = ReadSecret(result) },
        Keys = result.GetResult(_keys) is null ? null : result.GetValue(_keys),
        Except = result.GetResult(_except) is null ? null : result.GetValue(_except),
        Slots = result.GetValue(_slots),
        Mode = Enum.Parse<RestoreMode>(result.GetRequiredValue(_mode)),
        DryRun = result.GetValue(_dryRun) ? true : null,
    };
}
