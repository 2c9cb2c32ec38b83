using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Performs a full copy: reads all selected keys of a master into a <see cref="SlotCopy"/>.</summary>
sealed class FullCopy(
    FollowerStatus status, FeedState feed, SourceMaster master, SlotSet slots, CancellationToken token)
{
    /// <summary>Deletes obsolete target keys up front, for a target that cannot hold both old and new keys.</summary>
    public void DeleteObsoleteKeys(SlotCopy copy) => copy.Delete(keys =>
        from key in keys.Zip(master.Server.Send([.. keys.Select(key => new RedisCommand("EXISTS", key))], token))
        where key.Second == RespValue.Integer(0) || !master.Choice.Matches(key.First)
        select key.First);

    public SlotMark FromSnapshot(ReplicationLink link, SlotCopy copy)
    {
        AssertNoMove();
        using var reader = new RdbReader(new SourceStream(link.ReadCopy));
        reader.OnModuleData = id => status.Warn(
            $"what module {RdbValues.NameOfModule(id)} keeps outside of keys, such as indexes, is not copied");
        while (reader.NextKey())
        {
            var isInDatabase = (int)reader.Database == master.Choice.SourceDatabase;
            if (isInDatabase)
            {
                feed.Progress.AddKey();
            }

            if (isInDatabase && master.Choice.Matches(reader.Key))
            {
                Add(copy, reader.Key, reader.Times, reader.Value, recordsTtls: true);
            }
            else
            {
                reader.SkipValue();
            }
        }

        return SlotMark.At(link.ReplicationId, link.Start, reader.StreamDatabase, master.Choice.Id);
    }

    /// <summary>Copies by SCAN and DUMP. Returns null, as the keys are read at different offsets.</summary>
    public SlotMark? ByScan(SlotCopy copy)
    {
        using var reader = new KeyReader(master.Server, token);
        if (reader.AffectsEviction)
        {
            status.Warn(SourceCheck.DisturbedEviction);
        }

        var series = new TimeSeriesCheck(status, master.Server, token);
        foreach (var keys in master.Server.ScanKeys(200, token))
        {
            Array.ForEach(keys, _ => feed.Progress.AddKey());
            reader.Read(keys.Where(key => master.Choice.Matches(key)), key =>
            {
                series.Add(key);
                if (key.Value is { } value)
                {
                    Add(copy, key.Name, new KeyTimes(key.Expiry, IsBlessed: key.IsBlessed), value, recordsTtls: false);
                }
            });
            series.Check();
        }

        master.Poll();
        AssertNoMove();
        return null;
    }

    void Add(SlotCopy copy, ReadOnlySpan<byte> key, KeyTimes times, RdbValue value, bool recordsTtls)
    {
        if (times.IsBlessed && !copy.KeepsBlessMarks)
        {
            status.Warn(BlessMarks.NotKept);
        }

        copy.Add(key, times, value, recordsTtls);
    }

    /// <summary>Throws if slots have left the master, as their keys would be mistaken for deleted ones.</summary>
    void AssertNoMove()
    {
        if (!slots.IsSubsetOf(master.Slots))
        {
            throw new TransferException(Failure.Interrupted, $"slots have left {master.Server} during its copy");
        }
    }
}
