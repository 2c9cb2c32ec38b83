using System.IO.Pipelines;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// Parses a list response as a stream, so only one untrimmed item is in memory at a time. With <c>resourceVersion=0</c>
/// a page has all objects despite its limit: 5,000 Nodes are 100 MB, but need only 13 MB this way.
/// </summary>
sealed class ListReader<T>(Func<T, T> trim)
    where T : class, IKubernetesObject<T>
{
    static readonly StreamPipeReaderOptions Buffers = new(bufferSize: 64 * 1024);

    readonly List<T> _items = [];
    V1ListMeta? _metadata;
    bool _isInItems;
    bool _isComplete;

    /// <exception cref="JsonException">The body is not a list.</exception>
    public async Task<KubernetesList<T>> ReadAsync(Stream body, Action onProgress, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(body, Buffers);
        try
        {
            var state = default(JsonReaderState);
            while (!_isComplete)
            {
                var result = await pipe.ReadAsync(cancellationToken);
                onProgress();
                var consumed = Take(result.Buffer, result.IsCompleted, ref state);
                pipe.AdvanceTo(consumed, result.Buffer.End);
            }
        }
        finally
        {
            await pipe.CompleteAsync();
        }

        return new KubernetesList<T>(_items, _metadata?.ResourceVersion ?? "", string.IsNullOrEmpty(_metadata?.Continue) ? null : _metadata.Continue);
    }

    /// <summary>Parses the fields and items of a list response that have arrived completely.</summary>
    /// <returns>The end of the consumed input. The rest is parsed again when more has arrived.</returns>
    SequencePosition Take(System.Buffers.ReadOnlySequence<byte> buffer, bool isLast, ref JsonReaderState state)
    {
        var reader = new Utf8JsonReader(buffer, isLast, state);
        var complete = reader;
        while (!_isComplete && (_isInItems ? TryReadItem(ref reader) : TryReadField(ref reader)))
        {
            complete = reader;
        }

        state = complete.CurrentState;
        return complete.Position;
    }

    bool TryReadItem(ref Utf8JsonReader reader)
    {
        if (!reader.Read())
        {
            return false;
        }

        if (reader.TokenType == JsonTokenType.EndArray)
        {
            _isInItems = false;
            return true;
        }

        var item = reader;
        if (!reader.TrySkip())
        {
            return false;
        }

        _items.Add(
            trim(JsonSerializer.Deserialize(ref item, T.JsonTypeInfo) ?? throw new JsonException("an item is null")));
        return true;
    }

    /// <summary>Reads a top-level field and its value. For "items", it reads only the start of the array.</summary>
    bool TryReadField(ref Utf8JsonReader reader)
    {
        var isStart = reader.TokenType == JsonTokenType.None;
        if (!reader.Read())
        {
            return false;
        }

        if (isStart)
        {
            return reader.TokenType == JsonTokenType.StartObject ? true : throw new JsonException("a list is not an object");
        }

        if (reader.TokenType == JsonTokenType.EndObject)
        {
            return _isComplete = true;
        }

        var isItems = reader.ValueTextEquals("items"u8);
        var isMetadata = reader.ValueTextEquals("metadata"u8);
        if (!reader.Read())
        {
            return false;
        }

        if (isItems && reader.TokenType != JsonTokenType.Null) // null is an empty Go slice
        {
            return _isInItems = reader.TokenType == JsonTokenType.StartArray ? true : throw new JsonException("items is not an array");
        }

        var value = reader;
        if (!reader.TrySkip())
        {
            return false;
        }

        _metadata = isMetadata ? JsonSerializer.Deserialize(ref value, KubernetesJson.Default.V1ListMeta) : _metadata;
        return true;
    }
}
