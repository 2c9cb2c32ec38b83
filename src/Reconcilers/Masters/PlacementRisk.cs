namespace Slotwise.Reconcilers.Masters;

/// <summary>Measures how far a placement of pods is from surviving the loss of any one node or zone.</summary>
public sealed class PlacementRisk
{
    readonly List<ShardLocations> _shards;
    readonly int _maxMasters;
    readonly ILookup<string?, ShardLocations> _byNode;
    readonly ILookup<string?, ShardLocations> _byZone;

    /// <summary>Measures how exposed a placement of pods is to the loss of one node or zone.</summary>
    /// <param name="shards">Where the servers run now.</param>
    /// <param name="maxMasters">How many masters may be lost at once.</param>
    public PlacementRisk(IEnumerable<ShardLocations> shards, int maxMasters)
    {
        _shards = [.. shards];
        _maxMasters = maxMasters;

        // Measure the risk as if all helpful handovers were done: unlike moving a pod, they need no full sync.
        while (Measure() > 0 && MasterSpread.Choose(_shards) is var (shard, candidate))
        {
            var (master, replicas) = _shards[shard];
            _shards[shard] = new(replicas[candidate], [master, .. replicas.Where((_, index) => index != candidate)]);
        }

        Risk = Measure();
        _byNode = _shards.ToLookup(shard => shard.Master.Node);
        _byZone = _shards.ToLookup(shard => shard.Master.Zone);
    }

    /// <summary>
    /// The placement's risk after all helpful handovers, summed over nodes and zones: the masters in one of them beyond
    /// the number that may be lost at once, plus the shards that run entirely in one.
    /// </summary>
    public int Risk { get; }

    /// <summary>Returns the risk if one server of a shard moved, and its best placed server became master.</summary>
    public int After(int shard, PodLocation from, PodLocation to)
    {
        List<PodLocation> places = [_shards[shard].Master, .. _shards[shard].Candidates, to];
        places.Remove(from);
        return Risk + places.Min(master =>
            ChangeOf(_shards[shard], new(master, places), _byNode, place => place.Node)
            + ChangeOf(_shards[shard], new(master, places), _byZone, place => place.Zone));
    }

    static int CountIfConfined(ShardLocations shard, Func<PodLocation, string?> placeOf) =>
        placeOf(shard.Master) is { } place && shard.Candidates.All(replica => placeOf(replica) == place) ? 1 : 0;

    int ChangeOf(
        ShardLocations before,
        ShardLocations after,
        ILookup<string?, ShardLocations> shardsByPlace,
        Func<PodLocation, string?> placeOf)
    {
        var (from, to) = (placeOf(before.Master), placeOf(after.Master));
        var relief = from != to && from is not null && shardsByPlace[from].Count() > _maxMasters ? 1 : 0;
        var burden = from != to && to is not null && shardsByPlace[to].Count() >= _maxMasters ? 1 : 0;
        return burden - relief + CountIfConfined(after, placeOf) - CountIfConfined(before, placeOf);
    }

    int Measure() => Measure(place => place.Node) + Measure(place => place.Zone);

    int Measure(Func<PodLocation, string?> placeOf) => _shards.Sum(shard => CountIfConfined(shard, placeOf))
        + _shards.Select(shard => placeOf(shard.Master)).OfType<string>().CountBy(place => place)
            .Sum(masters => Math.Max(0, masters.Value - _maxMasters));
}
