using System.Collections.Immutable;

namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Remembers the keys that stayed on the source because the target did not acknowledge their MIGRATE. The target and
/// its replicas may have copies all the same, which would reappear when a client deletes such a key on the source.
/// </summary>
public sealed class UnacknowledgedKeys
{
    ImmutableList<SentKey> _keys = [];

    public IReadOnlyList<SentKey> Keys => _keys;

    public void Forget(Predicate<SentKey> match) => ImmutableInterlocked.Update(ref _keys, all => all.RemoveAll(match));

    internal void Add(IReadOnlyList<SentKey> keys) => ImmutableInterlocked.Update(ref _keys, all => all.AddRange(keys));
}

public sealed record SentKey(NodeId Target, int Slot, byte[] Name);
