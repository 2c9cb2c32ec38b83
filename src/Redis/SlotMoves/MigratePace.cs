namespace Slotwise.Redis.SlotMoves;

/// <summary>Sizes the writes of MIGRATE by their measured time, for which both servers stand still.</summary>
sealed class MigratePace
{
    /// <summary>Cost of a key beside its bytes: lookups, protocol, an answer, a DEL for the replicas.</summary>
    public const int BytesPerKey = 1000;

    // Some fifty small keys, 2 ms for a server. With a quarter of this, moves on busy hosts took four times as long:
    // each command waits until three processes get a processor, however few keys it has.
    const long Smallest = 64 << 10;
    const long Largest = 4 << 20;

    // In-memory bytes moved in a second, with some room. Measured on a busy machine: a hash of 2.6 million fields, 196
    // MB, 5 s; a sorted set of 2 million members, 193 MB, 2.4 s; a list of large strings, 105 MB, 1.1 s.
    const double BytesPerSecond = SlotMove.StallingKey;

    static readonly TimeSpan Aim = TimeSpan.FromMilliseconds(1);

    /// <summary>Bytes, and <see cref="BytesPerKey"/> for each key, that may be under way at a time.</summary>
    public long Window { get; private set; } = Smallest;

    public static long Weigh(SizedKey key) => key.Bytes + BytesPerKey;

    /// <summary>How long both servers stand still for a key of that size.</summary>
    public static TimeSpan ExpectedStall(long bytes) => TimeSpan.FromSeconds(bytes / BytesPerSecond);

    public void Learn(long weight, TimeSpan elapsed)
    {
        // a key larger than the window says nothing about many small ones
        if (weight < Window / 4 || weight > Window * 2)
        {
            return;
        }

        var fitting = weight * (Aim / elapsed);
        Window = Math.Clamp((long)Math.Min(fitting, Window * 1.25), Smallest, Largest);
    }
}
