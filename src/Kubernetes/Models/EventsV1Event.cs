namespace Slotwise.Kubernetes.Models;

[KubernetesEntity(Group = "events.k8s.io", ApiVersion = "v1", Kind = "Event", PluralName = "events")]
public sealed record EventsV1Event : KubernetesObject<EventsV1Event>, IKubernetesObject<EventsV1Event>
{
    public static JsonTypeInfo<EventsV1Event> JsonTypeInfo => KubernetesJson.Default.EventsV1Event;

    [JsonConverter(typeof(MicroTimeConverter))]
    public DateTimeOffset? EventTime { get; init; }

    /// <summary><c>Normal</c> or <c>Warning</c>.</summary>
    public string? Type { get; init; }

    public string? Reason { get; init; }

    public string? Action { get; init; }

    /// <summary>The human-readable message, at most 1 kB.</summary>
    public string? Note { get; init; }

    public V1ObjectReference? Regarding { get; init; }

    public string? ReportingController { get; init; }

    public string? ReportingInstance { get; init; }

    public EventsV1EventSeries? Series { get; init; }
}

public sealed record EventsV1EventSeries
{
    public required int Count { get; init; }

    [JsonConverter(typeof(MicroTimeConverter))]
    public DateTimeOffset? LastObservedTime { get; init; }
}
