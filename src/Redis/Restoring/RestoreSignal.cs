using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Redis;

/// <summary>
/// The status that a RedisRestore's Job reports to the operator. It is encoded in the client name of a connection to
/// the master of slot 0, which works at maxmemory, changes no data, and disappears when the Job exits.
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

/// <summary>
/// How many of the selected keys a restore would add, change, delete and keep. Clients kept running during the count.
/// </summary>
/// <param name="Kept">The source's keys that already exist in the cluster and stay unchanged.</param>
public sealed record RestorePreview(string Source, long Added, long Changed, long Deleted, long Kept)
{
    public string? Warning { get; init; }

    /// <summary>
    /// Whether the backup store has files of an earlier cluster with the same name. Only set in the mode Missing.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasPredecessor { get; init; }

    public string Describe() =>
        $"the restore would add {Plural.WithSeparators(Added, "key")}, change {Changed:N0}, delete {Deleted:N0} "
        + $"and keep {Kept:N0}{(Warning is null ? "" : $"; {Warning}")}. Its source is {Source}";
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RestoreSignal))]
sealed partial class RestoreSignalJson : JsonSerializerContext;
