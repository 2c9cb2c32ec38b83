namespace Slotwise.Tools.Load;

/// <summary>A capped stream, which must contain each of its last acknowledged entries exactly once.</summary>
sealed class StreamCell(string key) : LedgerCell(key)
{
    /// <summary>How many entries the stream keeps.</summary>
    public const int Length = 128;

    const int ValueBytes = 64;
    const string Field = "entry";

    // The most recent XADDs that were acknowledged, and those that got no reply, each oldest first.
    readonly Queue<Acknowledgement> _acknowledged = new();
    readonly Queue<long> _uncertain = new();
    long _issued;
    long _applied;

    public override bool IsWritten => _acknowledged.Count > 0;

    public override RedisCommand BuildWrite(TimeProvider time) =>
        new("XADD", Key, "MAXLEN", "=", Length, "*", Field, LedgerValue.Build(Key, ++_issued, ValueBytes));

    public override void Acknowledge(DateTimeOffset at, RedisEndpoint? server)
    {
        _applied++;
        EnqueueBounded(_acknowledged, new Acknowledgement(_issued, at, server), Length);
    }

    public override void MarkUncertain() => EnqueueBounded(_uncertain, _issued, Length);

    public override async Task<CellResult> CheckAsync(
        Func<RedisCommand, Task<RespValue>> queryAsync, TimeProvider time, bool isFinal)
    {
        var present = new SortedSet<long>();
        var reply = await queryAsync(new RedisCommand("XRANGE", Key, "-", "+"));
        foreach (var entry in reply.Items.ToArray())
        {
            if (!TryRead(entry, out var number) || number > _issued)
            {
                return new CellResult(Verdict.Wrong, 1, "an entry that was never written there");
            }

            if (!present.Add(number))
            {
                return new CellResult(Verdict.Wrong, 1, $"entry {number} is there twice");
            }
        }

        // Entries before the oldest one of a full stream were trimmed, not lost.
        var from = present.Count >= Length ? present.Min : 0;
        List<long> known = [.. _acknowledged.Select(acknowledged => acknowledged.Number), .. _uncertain];
        var unexpected = present.FirstOrDefault(
            number => number >= known.DefaultIfEmpty(long.MaxValue).Min() && !known.Contains(number));
        var missing = _acknowledged.Where(acknowledged => acknowledged.Number > from && !present.Contains(acknowledged.Number)).ToList();
        var lost = Math.Max(missing.Count, (int)Math.Min(Length, _applied) - present.Count);
        if (isFinal && lost > 0)
        {
            Forget(present);
        }

        return lost > 0
            ? new CellResult(
                Verdict.Lost,
                lost,
                $"{lost} acknowledged entries are missing, of {Math.Min(Length, _applied)} "
                    + $"that should be there{First(missing)}")
            {
                LostWrites = missing,
            }
            : unexpected > 0
                ? new CellResult(Verdict.Wrong, 1, $"entry {unexpected} is there, which had been refused")
                : CellResult.Fine;
    }

    static string First(List<Acknowledgement> missing) => missing.Count > 0 ? $"; the first of them: {missing[0]}" : "";

    bool TryRead(RespValue entry, out long number)
    {
        number = 0;
        return entry.Items is [_, var fields] && fields.Items is [_, var value] && LedgerValue.TryRead(Key, value.Bytes, ValueBytes, out number);
    }

    /// <summary>Stops expecting entries that the stream lacks, so that each loss is reported only once.</summary>
    void Forget(SortedSet<long> present)
    {
        _applied = present.Count;
        var there = _acknowledged.Where(acknowledged => present.Contains(acknowledged.Number)).ToList();
        _acknowledged.Clear();
        there.ForEach(_acknowledged.Enqueue);
    }
}
