using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Slotwise.Kubernetes.Client;

/// <summary>Parses a watch stream, which has one JSON event per line and may be split at any byte.</summary>
static partial class WatchReader
{
    /// <summary>The size in bytes from which a watch event counts as large. Only a few are read at once.</summary>
    const int LargeEvent = 32 << 10;

    /// <param name="stream">The response body.</param>
    /// <param name="trim">Trims an object to the fields that are needed.</param>
    /// <param name="semaphore">
    /// Limits how many large events are read at a time. A namespace's deletion causes hundreds at once.
    /// </param>
    public static async IAsyncEnumerable<WatchEvent<T>> ReadAsync<T>(
        Stream stream,
        Func<T, T> trim,
        SemaphoreSlim semaphore,
        ILogger logger,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var pipe = PipeReader.Create(stream);
        var holdsSemaphore = false;
        try
        {
            while (true)
            {
                var result = await pipe.ReadAsync(cancellationToken);
                var buffer = result.Buffer;
                while (TryTakeLine(ref buffer, result.IsCompleted, out var line))
                {
                    var change = ReadEvent(line, trim, logger);
                    ReleaseSemaphore();
                    if (change is not null)
                    {
                        yield return change;
                    }
                }

                var isLarge = buffer.Length > LargeEvent;
                pipe.AdvanceTo(buffer.Start, buffer.End);
                if (result.IsCompleted)
                {
                    yield break;
                }

                if (isLarge && !holdsSemaphore)
                {
                    await semaphore.WaitAsync(cancellationToken);
                    holdsSemaphore = true;
                }
            }
        }
        finally
        {
            ReleaseSemaphore();
            await pipe.CompleteAsync();
        }

        void ReleaseSemaphore()
        {
            if (holdsSemaphore)
            {
                holdsSemaphore = false;
                semaphore.Release();
            }
        }
    }

    // The last line needs no line feed. If it is truncated, parsing throws and the watch fails.
    static bool TryTakeLine(ref ReadOnlySequence<byte> buffer, bool atEnd, out ReadOnlySequence<byte> line)
    {
        if (buffer.PositionOf((byte)'\n') is { } end)
        {
            line = buffer.Slice(0, end);
            buffer = buffer.Slice(buffer.GetPosition(1, end));
            return true;
        }

        line = buffer;
        if (!atEnd || buffer.IsEmpty)
        {
            return false;
        }

        buffer = buffer.Slice(buffer.End);
        return true;
    }

    static WatchEvent<T>? ReadEvent<T>(ReadOnlySequence<byte> line, Func<T, T> trim, ILogger logger)
        where T : class, IKubernetesObject<T>
    {
        if (line.IsEmpty || (line.Length == 1 && line.FirstSpan[0] == (byte)'\r'))
        {
            return null;
        }

        var reader = new Utf8JsonReader(line);
        var peek = reader; // servers write the type first: the object is not read twice
        var type = MoveTo("type"u8, ref peek) ? peek.GetString() : null;
        if (!MoveTo("object"u8, ref reader))
        {
            throw new JsonException("a watch event has no object");
        }

        switch (type)
        {
            case "ADDED":
                return ReadChange(WatchEventType.Added, trim, ref reader);
            case "MODIFIED":
                return ReadChange(WatchEventType.Modified, trim, ref reader);
            case "DELETED":
                return ReadChange(WatchEventType.Deleted, trim, ref reader);
            case "BOOKMARK":
                var mark = JsonSerializer.Deserialize(ref reader, KubernetesJson.Default.V1ConfigMap); // any kind will do to read metadata
                return new WatchEvent<T>(WatchEventType.Bookmark, null, mark?.Metadata.ResourceVersion ?? "");
            case "ERROR":
                throw StatusReader.OfEvent(JsonSerializer.Deserialize(ref reader, KubernetesJson.Default.V1Status));
            default:
                LogUnknownType(logger, type, typeof(T).Name);
                return null;
        }
    }

    static WatchEvent<T> ReadChange<T>(WatchEventType type, Func<T, T> trim, ref Utf8JsonReader reader)
        where T : class, IKubernetesObject<T>
    {
        var changed = JsonSerializer.Deserialize(ref reader, T.JsonTypeInfo) ?? throw new JsonException("a watch event has no object");
        return new WatchEvent<T>(type, trim(changed), changed.Metadata.ResourceVersion ?? "");
    }

    static bool MoveTo(ReadOnlySpan<byte> field, ref Utf8JsonReader reader)
    {
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var isFound = reader.ValueTextEquals(field);
            reader.Read();
            if (isFound)
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Skipped a watch event of unknown type {Type} for {Kind}")]
    static partial void LogUnknownType(ILogger logger, string? type, string kind);
}
