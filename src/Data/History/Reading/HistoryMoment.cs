using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Reading;

/// <summary>
/// A point-in-time restore point: one archived second of a cluster or, if a shard was down, each slot's newest state.
/// </summary>
public sealed class HistoryMoment
{
    readonly ClusterHistory _history;
    readonly SegmentId _segment;

    internal HistoryMoment(IStore store, ClusterHistory history, SegmentId segment, ArchivedSecond second)
    {
        Store = store;
        _history = history;
        _segment = segment;
        Second = second;
    }

    /// <summary>An ID without spaces that always resolves to the same data.</summary>
    public string Id => Mix?.Id ?? HistoryNames.OfMoment(_history.Owner, Second.Second, Second.Run);

    public string Cluster => _history.Owner.Name;

    public string Namespace => _history.Namespace;

    public DateTimeOffset At => HistoryTime.Of(Second.Second);

    /// <summary>The total number of keys that the masters reported in this archived second.</summary>
    public long Keys => Second.CountKeys();

    /// <summary>
    /// Which slots are restored to an older time, and to which. Null if all are from the same second.
    /// </summary>
    public MixedRestorePoint? Mix { get; internal init; }

    internal ClusterHistory History => _history;

    internal ArchivedSecond Second { get; }

    internal IStore Store { get; }

    internal IEnumerable<string> Warnings =>
        Mix is null ? [] : [$"its shards are of different moments: {Mix.Describe()}"];

    /// <summary>Lists the segments from the shards' bases to this second. Throws if any file is missing.</summary>
    internal List<StoredFile> ListRequiredSegments(IEnumerable<ShardRecipe> shards, CancellationToken token) =>
        new HistoryFiles(Store, _history.Owner, token)
            .ListRequiredSegments([.. shards.Select(shard => shard.Base)], _segment);

    internal RdbFile OpenBase(ShardRecipe shard, EncryptionKey? key) =>
        new(Store, new StoredFile(shard.Base.File, shard.Base.Bytes), key) { Sha256 = shard.Base.Sha256 };

    internal int IndexOf(ShardRecipe shard) =>
        Second.Shards.Index().First(one => ReferenceEquals(one.Item, shard)).Index;

    internal string NameOf(ShardRecipe shard) =>
        $"shard {IndexOf(shard) + 1} of {Second.Shards.Count} at {HistoryTime.Format(At)} ({shard.Cut.Server})";
}
