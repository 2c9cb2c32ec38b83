using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Slotwise.Data.Catalogue;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Backups;

/// <summary>The store, server and output options that <c>backup</c> and <c>import</c> share.</summary>
sealed class TransferOptions
{
    public const string StoreHelp = "A directory, s3://BUCKET/PREFIX or azure://CONTAINER/PREFIX";

    const int MaxKeyBytes = 1 << 20;

    readonly Option<string?> _keyFile = new("--encryption-key-file")
    {
        Description = "A file with the key that encrypts the backup",
        HelpName = "FILE",
    };

    readonly Option<bool?> _pathStyle = new("--path-style")
    {
        Description = "Whether S3 has the bucket in the path [default: true with AWS_ENDPOINT_URL]",
    };

    readonly Option<string?> _profile = new("--profile")
    {
        Description = "A profile of ~/.aws [default: AWS_PROFILE, or else default]",
        HelpName = "NAME",
    };

    readonly Option<string> _output = JsonOutput.NewOption();

    /// <summary>Lists the servers, with the applications' login and a direct or port-forwarded address.</summary>
    public static ServerList ServersOf(ClusterReader cluster) => async token =>
    {
        var login = await cluster.FindClientLoginAsync(token);
        var snapshot = await cluster.ReadAsync(token);
        return
        [
            .. from pod in snapshot.Pods
               where pod.Endpoint is not null
               select new ServerAddress(pod.Name, snapshot.MapEndpoint(pod.Endpoint!.Value), login, pod.MemoryLimit),
        ];
    };

    public static string Describe(Manifest backup) =>
        $"{backup.Id} has {Plural.WithSeparators(backup.Keys, "key")} in {ByteText.Of(backup.Bytes)}, "
        + (backup.Verified == Verification.Records ? "and every record was read back" : "verified by checksums only")
        + (backup.Consistent ? "" : $"; its shards are of different moments, as {backup.WhyInconsistent}");

    public static string Describe(ImportResult result, string verb) =>
        string.Join("; ", result.Warnings.Prepend(
            $"{verb} {Plural.WithSeparators(result.Written, "key")} ({ByteText.Of(result.Bytes)})"
            + (result.Kept > 0 ? $", {Plural.WithSeparators(result.Kept, "was", "were")} there already and kept" : "")
            + (result.LeftBehind > 0 ? $", {result.LeftBehind:N0} stayed behind" : "")
            + (result.Expired > 0 ? $", {result.Expired:N0} had expired" : "")));

    public Command AddTo(Command command)
    {
        command.Add(_keyFile);
        command.Add(_pathStyle);
        command.Add(_profile);
        command.Add(_output);
        return command;
    }

    public IStore Open(ParseResult result, string place) => AddressOf(result, place).Open();

    public StoreAddress AddressOf(ParseResult result, string place) =>
        new(place) { IsPathStyle = result.GetValue(_pathStyle), Profile = result.GetValue(_profile) };

    public EncryptionKey? FindKey(ParseResult result)
    {
        if (result.GetValue(_keyFile) is not { } path)
        {
            return null;
        }

        try
        {
            using var file = new BinaryReader(File.OpenRead(path));
            return file.ReadBytes(MaxKeyBytes + 1) is { Length: <= MaxKeyBytes } key
                ? new EncryptionKey(key)
                : throw new IOException("it has over 1 MiB");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UserErrorException($"{_keyFile.Name} {path}: cannot be read: {error.Message}", error);
        }
    }

    public void Print<T>(ParseResult result, T value, JsonTypeInfo<T> json, Func<T, string> text) =>
        result.InvocationConfiguration.Output.WriteLine(
            result.GetValue(_output) == "json" ? JsonSerializer.Serialize(value, json) : TextLayout.Fit(text(value)));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(ImportResult))]
sealed partial class ImportJson : JsonSerializerContext;
