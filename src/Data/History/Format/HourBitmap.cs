using System.Collections;
using System.Numerics;

namespace Slotwise.Data.History.Format;

/// <summary>A bitmap of the restorable seconds in one hour. Its size does not depend on the number of gaps.</summary>
/// <param name="Since">See <see cref="RestorableSpan"/>.</param>
/// <param name="Bits">One bit per second, starting with the lowest bit of the first byte.</param>
sealed record HourBitmap(long Start, long Since, byte[] Bits)
{
    const int Hour = HistoryNames.Hour;

    /// <summary>Adds ranges of restorable seconds to the hourly bitmaps.</summary>
    /// <param name="listed">Ranges stored elsewhere. Their seconds are cleared, so that none counts twice.</param>
    public static List<HourBitmap> Build(
        IEnumerable<HourBitmap> hours, IEnumerable<RestorableSpan> added, IEnumerable<RestorableSpan> listed)
    {
        var packed = hours.ToLookup(hour => hour.Start);
        var adding = RestorableSpan.SplitByHour(added);
        var leftOut = RestorableSpan.SplitByHour(listed);
        var starts = packed.Select(hour => hour.Key).Union(adding.Select(hour => hour.Key));
        return [.. starts.Order().Select(Unite).Where(hour => hour.CountSeconds() > 0)];

        HourBitmap Unite(long start)
        {
            var bits = packed[start].Aggregate(ToBits(adding[start]), (all, one) => all.Or(new BitArray(one.Bits)));
            var bytes = new byte[Hour / 8];
            bits.And(ToBits(leftOut[start]).Not()).CopyTo(bytes, 0);
            var since = packed[start].Select(one => one.Since).Concat(adding[start].Select(one => one.Since)).Min();
            return new HourBitmap(start, since, bytes);
        }
    }

    public int CountSeconds() => Bits.Sum(eight => BitOperations.PopCount(eight));

    public bool Contains(long second) =>
        second - Start is >= 0 and < Hour and var index && (Bits[index / 8] & (1 << (int)(index % 8))) != 0;

    /// <summary>Whether any second in the range is restorable. The range must overlap this hour.</summary>
    public bool HasAny(long first, long last) =>
        Enumerable.Sequence(Math.Max(first, Start), Math.Min(last, Start + Hour - 1), 1).Any(Contains);

    public List<RestorableSpan> ToSpans() => RestorableSpan.Join(
        from second in Enumerable.Sequence(Start, Start + Hour - 1, 1)
        where Contains(second)
        select new RestorableSpan(second, second, Since));

    static BitArray ToBits(IEnumerable<RestorableSpan> ofOneHour)
    {
        var bits = new BitArray(Hour);
        foreach (var second in ofOneHour.SelectMany(span => Enumerable.Sequence(span.From, span.To, 1)))
        {
            bits[(int)(second % Hour)] = true;
        }

        return bits;
    }
}
