using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Copies the current values of source keys whose commands could not be replayed.</summary>
sealed class OwedKeys(FollowContext context, SlotMarks marks, SourceMaster master) : IDisposable
{
    /// <summary>The rate limit for re-reading values, because DUMP blocks the source.</summary>
    const double BytesPerSecond = 32 << 20;

    /// <summary>The idle time after which the reader disconnects, before the server's <c>timeout</c> can.</summary>
    static readonly TimeSpan IdleFor = TimeSpan.FromSeconds(1);

    readonly SlotRouter _router = context.Target.Router;
    readonly DumpedSeries _series = new(context.Board, master.Server, context.Token);
    KeyReader? _reader;
    Target? _target;
    DateTimeOffset _restsUntil;

    /// <summary>Lists the source's keys in some of the slots, such as slots that have moved to this master.</summary>
    /// <returns>Null if a slot has too many keys on either side.</returns>
    public SlotListing? List(SlotSet slots)
    {
        if (!master.IsInCluster || SlotListing.Read(master, slots, context.Token) is not { } listing)
        {
            return null;
        }

        var questions = listing.Keys.Keys.Select(slot => (slot, (RedisCommand)ClusterCommands.CountKeysInSlot(slot)));
        var isTooLarge = _router.Run(questions, context.Token)
            .Any(reply => reply.TryGetInteger(out var count) && count > 2 * SlotListing.MostKeys);
        return isTooLarge ? null : listing;
    }

    /// <summary>Copies a batch of the keys in these slots that are queued for re-reading.</summary>
    /// <returns>Whether a batch was processed.</returns>
    public bool CopySome(SlotSet slots)
    {
        if (context.Now >= _restsUntil && marks.Owing.Any(slots.Contains))
        {
            Copy(marks.ListOwed(slots));
            return true;
        }

        if (context.Now > _restsUntil + IdleFor)
        {
            Disconnect();
        }

        return false;
    }

    public void Dispose() => Disconnect();

    void Copy(List<byte[]> keys)
    {
        _reader ??= new KeyReader(master.Server, context.Token);
        _target ??= Target.ReadAsync(_router.Masters, context.Token).Await();
        _restsUntil = context.Now;
        using var copies = new OwedValues(_router, marks, _target, context.Token);
        _reader.ReadWithPlaces(keys, Take, Settle);
        Flush(copies);

        void Take(DumpedKey key)
        {
            _series.Add(key);
            copies.Add(key, master.OffsetOf(key.Place!));
            _restsUntil = _restsUntil.AddSeconds(key.Length / BytesPerSecond);
        }

        void Settle(bool hasExactOffset)
        {
            copies.Settle(hasExactOffset);
            if (copies.IsFull)
            {
                Flush(copies);
            }
        }
    }

    void Flush(OwedValues copies)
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
