using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Slotwise.Data.History.Format;

/// <summary>Serializes an index or a segment's metadata as JSON in a zstd frame, which has a checksum.</summary>
static class HistoryDocument
{
    public const int CurrentFormat = 1;
    public const int MaxSize = 64 << 20;

    public static byte[] Serialize<T>(T value, JsonTypeInfo<T> type)
    {
        using var compressed = new MemoryStream();
        FileCodec.Encode(new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(value, type)), compressed, key: null);
        return compressed.ToArray();
    }

    public static T Read<T>(Stream compressed, JsonTypeInfo<T> type, string name)
    {
        using var plain = FileCodec.Decode(compressed, key: null);
        var left = MaxSize;
        int format;
        try
        {
            using var json = JsonDocument.Parse(new SourceStream(buffer =>
                plain.Read(buffer) is var count && (left -= count) > 0 ? count : throw new JsonException()));
            format = json.RootElement.GetProperty("format").GetInt32();
            if (format == CurrentFormat)
            {
                return json.Deserialize(type)!;
            }
        }
        catch (Exception error) when (error is JsonException or FormatException or InvalidOperationException
            or KeyNotFoundException or TransferException { Reason: Failure.BadFile })
        {
            throw Broken(name, "is damaged");
        }

        throw new TransferException(Failure.BadFile, $"{name} has format {format}: use a newer Slotwise");
    }

    public static TransferException Broken(string name, string how) =>
        new(Failure.BadFile, $"{name} {how}: bring the file back, or restore another time or a backup");
}

sealed class SlotSetConverter : JsonConverter<SlotSet>
{
    public override SlotSet Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        SlotSet.Parse(reader.GetString()!);

    public override void Write(Utf8JsonWriter writer, SlotSet value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(SlotSetConverter)])]
[JsonSerializable(typeof(HistoryIndex))]
[JsonSerializable(typeof(SegmentMetadata))]
sealed partial class HistoryFormatJson : JsonSerializerContext;
