using System.Globalization;

namespace Slotwise.Kubernetes.Json;

/// <summary>Times as <c>metav1.Time</c> writes them: RFC 3339 in UTC with whole seconds.</summary>
public class TimeConverter : JsonConverter<DateTimeOffset>
{
    protected virtual string Format => "yyyy-MM-dd'T'HH:mm:ss'Z'";

    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        DateTimeOffset.Parse(reader.GetString()!, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.UtcDateTime.ToString(Format, CultureInfo.InvariantCulture));
}

/// <summary>Writes <c>metav1.MicroTime</c>, for which the API server requires six fractional digits.</summary>
public sealed class MicroTimeConverter : TimeConverter
{
    protected override string Format => "yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'";
}
