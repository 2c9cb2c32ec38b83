using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Slotwise.Data.History.Format;

/// <summary>Serializes an index or a segment's metadata as JSON in a zstd frame, which has a checksum.</summary>
static class HistoryDocument
{
    public const int CurrentFormat = 1;
    public const int Largest = 64 << 20;

    public static byte[] Pack<T>(T value, JsonTypeInfo<T> type)
    {
        using var packed = new MemoryStream();
        Packing.Pack(new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(value, type)), packed, key: null);
        return packed.ToArray();
    }

    public static T Read<T>(Stream packed, JsonTypeInfo<T> type, string name)
    {
        using var plain = Packing.Unpack(packed, key: null);
        var left = Largest;
        int format;
        try
        {
            using var json = JsonDocument.Parse(new Source(buffer =>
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

sealed class SlotSetText : JsonConverter<SlotSet>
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
    Converters = [typeof(SlotSetText)])]
[JsonSerializable(typeof(HistoryIndex))]
[JsonSerializable(typeof(SegmentMetadata), TypeInfoPropertyName = "Segment")]
sealed partial class HistoryFormatJson : JsonSerializerContext;
