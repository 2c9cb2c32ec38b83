using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>
/// What the Job of a RedisRestore tells the operator while it runs. It is the name of a connection to the master of
/// slot 0: a full server takes that too, no data changes, and it ends with the Job.
/// </summary>
public sealed record RestoreSignal(string Run)
{
    public static RedisCommand<IReadOnlyList<RestoreSignal>> Read { get; } = new(
        reply => [.. ListedClient.ReadAll(reply).Select(Parse).OfType<RestoreSignal>()], "CLIENT", "LIST");

    public string? Progress { get; init; }

    public RestorePreview? Preview { get; init; }

    public string? UndoBackup { get; init; }

    public string ToName() =>
        Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(this, RestoreSignalJson.Default.RestoreSignal));

    static RestoreSignal? Parse(ListedClient client)
    {
        try
        {
            return client is { User: RestoreGrant.User, Name: [_, ..] name }
                ? JsonSerializer.Deserialize(Base64Url.DecodeFromChars(name), RestoreSignalJson.Default.RestoreSignal)
                : null;
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            return null;
        }
    }
}

/// <summary>What a restore would do to the chosen keys. Clients went on while they were counted.</summary>
/// <param name="Kept">Keys of the source that the cluster has, and that stay as they are.</param>
public sealed record RestorePreview(string Source, long Added, long Changed, long Deleted, long Kept)
{
    public string? Warning { get; init; }

    /// <summary>For Missing: whether the source's store has files of an earlier cluster of this name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasPredecessor { get; init; }

    public string Describe() =>
        $"the restore would add {Plural.Grouped(Added, "key")}, change {Changed:N0}, delete {Deleted:N0} and keep "
        + $"{Kept:N0}{(Warning is null ? "" : $"; {Warning}")}. Its source is {Source}";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RestoreSignal))]
sealed partial class RestoreSignalJson : JsonSerializerContext;
