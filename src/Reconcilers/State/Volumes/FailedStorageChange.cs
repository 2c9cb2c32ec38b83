namespace Slotwise.Reconcilers.State;

/// <summary>
/// A change of <c>spec.storage</c> whose first volume has failed. Until the retry, all rules see the former storage in
/// the spec, so they act as if the user had reverted the change.
/// </summary>
/// <param name="Generation">The generation of the RedisCluster at the failure. Any later one is tried at once.</param>
/// <param name="Attempts">How often this generation has failed.</param>
/// <param name="RetryAt">When the change is tried again.</param>
/// <param name="Former">The storage to return to.</param>
/// <param name="Reason">The condition reason that the status reports until the retry.</param>
public sealed record FailedStorageChange(
    long Generation,
    int Attempts,
    DateTimeOffset RetryAt,
    VolumeSettings Former,
    string Reason,
    string Message)
{
    public static readonly Annotation<FailedStorageChange> Annotation =
        new("slotwise.dev/failed-storage", StoredOn.ConfigMap, Lasts.WhileNeeded, Codecs.Of(Parse));

    /// <summary>Returns the failed <c>spec.storage</c> change recorded for the current generation, or null.</summary>
    public static FailedStorageChange? Read(RedisCluster cluster, ClusterObjects objects) => (
        from map in objects.ConfigMaps
        where map.Metadata.IsControlledBy(cluster.Metadata.Uid)
        let failure = Annotation.Read(map)
        where failure is not null && failure.Generation == cluster.Metadata.Generation
        select failure).FirstOrDefault();

    public static RedisCluster ApplyTo(RedisCluster cluster, ClusterObjects objects, DateTimeOffset now) =>
        cluster.Spec.Storage is { } wanted && Read(cluster, objects) is { } failure && now < failure.RetryAt
            ? cluster with { Spec = cluster.Spec with { Storage = failure.Former.ApplyTo(wanted) } }
            : cluster;

    public override string ToString() =>
        $"{Generation} {Attempts} {Codecs.RoundedTime.Format(RetryAt)} {Former} {Reason} {Message}";

    static FailedStorageChange? Parse(string text) =>
        text.Split(' ', 6) is [var number, var count, var time, var storage, var reason, var message]
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var generation)
        && Codecs.Count.Parse(count) is { } attempts
        && Codecs.RoundedTime.Parse(time) is { } retryAt
        && VolumeSettings.Parse(storage) is { } former
            ? new(generation, attempts, retryAt, former, reason, message)
            : null;
}
