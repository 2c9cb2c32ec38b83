using System.Text;
using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Queues;

namespace Slotwise.Kubernetes.Events;

/// <summary>Records Kubernetes events, which users see in <c>kubectl describe</c>.</summary>
public interface IEventRecorder
{
    /// <summary>
    /// Queues an event without blocking or throwing. A repeat within ten minutes is only counted. Reason and action are
    /// CamelCase words. The message, which the Event API calls note, is truncated to 1 kB and must hold no secrets.
    /// </summary>
    void Record(IKubernetesObject regarding, EventType type, string reason, string action, string message);
}

public enum EventType
{
    Normal,
    Warning,
}

/// <summary>
/// Writes events from a background loop, so that a slow API server never delays a reconcile. A repeat after
/// <see cref="RepeatInterval"/> turns the first event into a series.
/// </summary>
public sealed partial class EventRecorder(IKubernetesApi api, string controller, string instance, TimeProvider time, ILogger logger) : IEventRecorder
{
    const int MaxMessageBytes = 1024;
    const int MaxPending = 500;
    const int MaxRemembered = 2000;

    static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(10);
    static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    readonly Lock _lock = new();
    readonly Queue<Occurrence> _pending = new();
    readonly SortedDictionary<(string Regarding, string Reason, string Message), Occurrence> _remembered = [];
    readonly Signal _added = new();
    long _written;

    public void Record(IKubernetesObject regarding, EventType type, string reason, string action, string message)
    {
        message = Truncate(message ?? "");
        var key = (regarding.Metadata.Uid ?? $"{regarding.Kind}/{NamespacedName.Of(regarding)}", reason, message);
        lock (_lock)
        {
            var now = time.GetUtcNow();
            if (_remembered.TryGetValue(key, out var known))
            {
                known.Count++;
                known.LastSeen = now;
                if (now - known.LastWritten < RepeatInterval)
                {
                    return;
                }
            }
            else
            {
                EvictOldestIfFull();
                _remembered[key] = known =
                    new Occurrence(Build(regarding, type, reason, action, message, now)) { LastSeen = now };
            }

            known.LastWritten = now;
            if (_pending.Count < MaxPending)
            {
                _pending.Enqueue(known);
                _added.Set();
            }
        }
    }

    /// <summary>Writes events until cancelled, then flushes the queue for up to two seconds.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await _added.WaitAsync(cancellationToken);
                _added.Reset();
                await WriteAllAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                break;
            }
        }

        using var timeout = new CancellationTokenSource(FlushTimeout, time);
        try
        {
            await WriteAllAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            LogDropped(logger, "shutting down");
        }
    }

    async Task WriteAllAsync(CancellationToken cancellationToken)
    {
        while (Next() is { } next)
        {
            try
            {
                await WriteAsync(next, cancellationToken);
            }
            catch (Exception exception) when (exception is KubernetesApiException or KubernetesUnreachableException)
            {
                LogDropped(logger, exception.Message);
            }

            Remove();
        }
    }

    // An event stays in the queue while it is written: a shutdown in the middle must not lose it.
    Occurrence? Next()
    {
        lock (_lock)
        {
            return _pending.TryPeek(out var next) ? next : null;
        }
    }

    void Remove()
    {
        lock (_lock)
        {
            _pending.Dequeue();
        }
    }

    async Task WriteAsync(Occurrence occurrence, CancellationToken cancellationToken)
    {
        int count;
        DateTimeOffset last;
        lock (_lock)
        {
            count = occurrence.Count;
            last = occurrence.LastSeen;
        }

        if (count > 1 && occurrence.Written is { } written)
        {
            var series = JsonSerializer.SerializeToNode(new EventsV1EventSeries { Count = count, LastObservedTime = last }, KubernetesJson.Default.EventsV1EventSeries);
            try
            {
                await api.MergePatchAsync<EventsV1Event>(written.NamespaceProperty, written.Name!, new JsonObject { ["series"] = series }, null, cancellationToken);
                return;
            }
            catch (KubernetesApiException refusal) when (refusal.IsNotFound)
            {
                // Events expire after about an hour, so create a new one.
            }
        }

        var metadata = occurrence.First.Metadata with { Name = NewName(occurrence.First) };
        await api.CreateAsync(occurrence.First with { Metadata = metadata, EventTime = last }, cancellationToken);
        occurrence.Written = metadata;
    }

    /// <summary>Builds the event's name from the object's name and the time, as client-go does.</summary>
    string NewName(EventsV1Event first)
    {
        var suffix = $".{time.GetUtcNow().UtcTicks:x}{Interlocked.Increment(ref _written) & 0xfff:x3}";
        var name = first.Metadata.Name!;
        return name[..Math.Min(name.Length, 253 - suffix.Length)] + suffix;
    }

    EventsV1Event Build(
        IKubernetesObject regarding, EventType type, string reason, string action, string message, DateTimeOffset now)
    {
        var ns = regarding.Metadata.NamespaceProperty;
        return new EventsV1Event
        {
            Metadata = new V1ObjectMeta { Name = regarding.Metadata.Name ?? "", NamespaceProperty = string.IsNullOrEmpty(ns) ? "default" : ns },
            EventTime = now,
            Type = type == EventType.Warning ? "Warning" : "Normal",
            Reason = reason,
            Action = action,
            Note = message,
            ReportingController = controller,
            ReportingInstance = instance,
            Regarding = new V1ObjectReference
            {
                ApiVersion = regarding.ApiVersion,
                Kind = regarding.Kind,
                Name = regarding.Metadata.Name,
                NamespaceProperty = ns,
                Uid = regarding.Metadata.Uid,
                ResourceVersion = regarding.Metadata.ResourceVersion,
            },
        };
    }

    static string Truncate(string message)
    {
        if (Encoding.UTF8.GetByteCount(message) <= MaxMessageBytes)
        {
            return message;
        }

        var text = new StringBuilder();
        var bytes = Encoding.UTF8.GetByteCount("…");
        foreach (var rune in message.EnumerateRunes())
        {
            bytes += rune.Utf8SequenceLength;
            if (bytes > MaxMessageBytes)
            {
                break;
            }

            text.Append(rune);
        }

        return text.Append('…').ToString();
    }

    void EvictOldestIfFull()
    {
        if (_remembered.Count >= MaxRemembered)
        {
            _remembered.Remove(_remembered.MinBy(entry => entry.Value.LastSeen).Key);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "An event was not written: {Reason}")]
    static partial void LogDropped(ILogger logger, string reason);

    sealed class Occurrence(EventsV1Event first)
    {
        public EventsV1Event First => first;

        public int Count { get; set; } = 1;

        public DateTimeOffset LastSeen { get; set; }

        /// <summary>When this event was last queued for sending to the API server, to throttle repeats.</summary>
        public DateTimeOffset LastWritten { get; set; }

        /// <summary>
        /// The metadata of the Event created in the API server, which is patched to count repeats. Only the background
        /// loop that sends events uses it.
        /// </summary>
        public V1ObjectMeta? Written { get; set; }
    }
}
