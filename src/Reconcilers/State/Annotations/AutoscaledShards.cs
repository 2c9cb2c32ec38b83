namespace Slotwise.Reconcilers.State;

/// <summary>
/// The number of shards that autoscaling has chosen. It is stored in an annotation on the ConfigMap, as the operator
/// never writes the spec. All rules see this number in place of <c>spec.shards</c>.
/// </summary>
/// <param name="SpecShards">The last value of <c>spec.shards</c> while autoscaling was on.</param>
/// <param name="RetryAfter">Seconds until a scale-out is retried after its pods did not start; otherwise null.</param>
public sealed record AutoscaledShards(int Shards, int SpecShards, DateTimeOffset At, int? RetryAfter = null)
{
    public static readonly Annotation<AutoscaledShards> Annotation =
        new("slotwise.dev/autoscaled", StoredOn.ConfigMap, Lasts.WhileNeeded, Codecs.Of(Parse));

    public static AutoscaledShards? Read(RedisCluster cluster, ClusterObjects objects) =>
        objects.ConfigMaps.FirstOrDefault(map => map.Metadata.Name == ClusterNames.ConfigMap(cluster.Metadata.Name!))
            is { } map
        && Belongs(map, cluster)
            ? Annotation.Read(map)
            : null;

    static AutoscaledShards? Parse(string text) =>
        text.Split(' ') is [var chosen, var given, var time, .. var rest]
        && int.TryParse(chosen, CultureInfo.InvariantCulture, out var shards)
        && shards is >= 1 and <= RedisClusterSpec.MaxShards
        && int.TryParse(given, CultureInfo.InvariantCulture, out var specShards)
        && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var at)
            ? new(shards, specShards, at, int.TryParse(rest.FirstOrDefault(), out var seconds) ? seconds : null)
            : null;

    /// <summary>
    /// Returns the cluster with the autoscaled number in <c>spec.shards</c>. After autoscaling is turned off, that
    /// number stays until the user changes <c>spec.shards</c>.
    /// </summary>
    public static RedisCluster ApplyTo(RedisCluster cluster, ClusterObjects objects)
    {
        var (spec, stored) = (cluster.Spec, Read(cluster, objects));
        var shards = spec.Autoscaling is not null ? stored?.Shards ?? CountPresent(cluster, objects)
            : stored?.SpecShards == spec.Shards ? Math.Max(stored.Shards, spec.Shards)
            : spec.Shards;
        if (spec.Autoscaling is { } range && range.MinShards <= range.MaxShards)
        {
            shards = Math.Clamp(shards, range.MinShards, range.MaxShards);
        }

        return shards == spec.Shards ? cluster : cluster with { Spec = spec with { Shards = shards } };
    }

    public override string ToString() =>
        $"{Shards} {SpecShards} {At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'} {RetryAfter}".TrimEnd();

    static bool Belongs(IKubernetesObject obj, RedisCluster cluster) =>
        obj.Metadata.IsControlledBy(cluster.Metadata.Uid) || obj.Metadata.IsOrphanOf(cluster.Metadata.Name!);

    /// <summary>
    /// Returns the shard count from which autoscaling starts: the existing shards, but at least <c>spec.shards</c>. A
    /// recreated cluster needs a shard for each retained PVC.
    /// </summary>
    static int CountPresent(RedisCluster cluster, ClusterObjects objects)
    {
        var sets = objects.StatefulSets.Where(set => Belongs(set, cluster)).Select(set => set.Metadata).ToList();
        var isNew = !sets.Exists(ShardAnnotations.Formed.Read);
        var claims = objects.Claims.Where(claim => isNew && !VolumeClaims.WillBeDeleted(claim, cluster));
        return sets.Where(set => !ShardAnnotations.Draining.Read(set))
            .Concat(claims.Select(claim => claim.Metadata))
            .Select(metadata => ClusterMetadata.ShardOf(metadata) + 1 ?? 0)
            .Append(cluster.Spec.Shards)
            .Max();
    }
}
