using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Copies the current values of source keys whose commands could not be replayed.</summary>
sealed class KeyRereader(FollowContext context, SlotMarks marks, SourceMaster master) : IDisposable
{
    /// <summary>The rate limit for re-reading values, because DUMP blocks the source.</summary>
    const double BytesPerSecond = 32 << 20;

    /// <summary>The idle time after which the reader disconnects, before the server's <c>timeout</c> can.</summary>
    static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    readonly SlotRouter _router = context.Target.Router;
    readonly TimeSeriesCheck _series = new(context.Status, master.Server, context.Token);
    KeyReader? _reader;
    ImportTarget? _target;
    DateTimeOffset _throttledUntil;

    /// <summary>Lists the source's keys in some of the slots, such as slots that have moved to this master.</summary>
    /// <returns>Null if a slot has too many keys on either side.</returns>
    public SlotListing? List(SlotSet slots)
    {
        if (!master.IsInCluster || SlotListing.Read(master, slots, context.Token) is not { } listing)
        {
            return null;
        }

        var queries = listing.Keys.Keys.Select(slot => (slot, (RedisCommand)ClusterCommands.CountKeysInSlot(slot)));
        var isTooLarge = _router.Run(queries, context.Token)
            .Any(reply => reply.TryGetInteger(out var count) && count > 2 * SlotListing.MaxKeys);
        return isTooLarge ? null : listing;
    }

    /// <summary>Copies a batch of the keys in these slots that are queued for re-reading.</summary>
    /// <returns>Whether a batch was processed.</returns>
    public bool CopyBatch(SlotSet slots)
    {
        if (context.Now >= _throttledUntil && marks.WithRereads.Any(slots.Contains))
        {
            Copy(marks.ListRereads(slots));
            return true;
        }

        if (context.Now > _throttledUntil + IdleTimeout)
        {
            Disconnect();
        }

        return false;
    }

    public void Dispose() => Disconnect();

    void Copy(List<byte[]> keys)
    {
        _reader ??= new KeyReader(master.Server, context.Token);
        _target ??= ImportTarget.ReadAsync(_router.Masters, context.Token).Await();
        _throttledUntil = context.Now;
        using var copies = new RereadWriter(_router, marks, _target, context.Token);
        _reader.ReadWithPositions(keys, Take, Settle);
        Flush(copies);

        void Take(DumpedKey key)
        {
            if (key.IsBlessed && !_target.Version.HasBlessMarks)
            {
                context.Status.Warn(BlessMarks.NotKept);
            }

            _series.Add(key);
            copies.Add(key, master.OffsetOf(key.Position!));
            _throttledUntil = _throttledUntil.AddSeconds(key.Length / BytesPerSecond);
        }

        void Settle(bool hasExactOffset)
        {
            copies.Confirm(hasExactOffset);
            if (copies.IsFull)
            {
                Flush(copies);
            }
        }
    }

    void Flush(RereadWriter copies)
    {
        _series.Check();
        copies.Flush();
    }

    void Disconnect()
    {
        _reader?.Dispose();
        _reader = null;
        _target = null;
    }
}
