namespace Slotwise.Kubernetes.Json;

/// <summary>
/// Interns strings on a best-effort basis. Cached objects repeat their labels and scripts, and separate copies would
/// take hundreds of megabytes with a thousand clusters.
/// </summary>
sealed class SharedStringConverter : JsonConverter<string>
{
    const int Slots = 4096;
    const int MaxShortLength = 128;

    /// <summary>Indexed by hash. A collision replaces the entry, so this needs no lock and does not grow.</summary>
    readonly string?[] _recent = new string?[Slots];

    /// <summary>Interns long JSON strings by hash. Weak references keep each only while an object uses it.</summary>
    readonly WeakReference<string>?[] _recentLong = new WeakReference<string>?[Slots];

    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var text = reader.GetString()!;
        var slot = (uint)text.GetHashCode(StringComparison.Ordinal) % Slots;
        if (text.Length <= MaxShortLength)
        {
            var known = _recent[slot];
            return known == text ? known : _recent[slot] = text;
        }

        var reference = _recentLong[slot] ??= new WeakReference<string>(text);
        if (reference.TryGetTarget(out var alive) && alive == text)
        {
            return alive;
        }

        reference.SetTarget(text);
        return text;
    }

    public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WritePropertyName(value);
}
