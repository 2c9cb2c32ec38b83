using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>Sizes MIGRATE pipelines by their measured duration, during which both servers are blocked.</summary>
sealed class MigratePace
{
    /// <summary>
    /// The bytes added to each key's size when sizing a MIGRATE pipeline, for its fixed cost: lookups, protocol, a
    /// reply, and a DEL for the replicas.
    /// </summary>
    public const int BytesPerKey = 1000;

    // The lowest size limit of a MIGRATE pipeline in bytes: about fifty small keys, or 2 ms of server time. With a
    // quarter of this, migrations on busy nodes took four times as long: each command waits until three processes are
    // scheduled, however few keys it has.
    const long MinWindow = 64 << 10;
    const long MaxWindow = 4 << 20;

    // A conservative speed of MIGRATE, in bytes of memory. Measured on a busy machine: a hash of 2.6 million fields,
    // 196 MB, 5 s; a sorted set of 2 million members, 193 MB, 2.4 s; a list of large strings, 105 MB, 1.1 s.
    const double BytesPerSecond = SlotMove.BytesPerStallSecond;

    static readonly TimeSpan TargetDuration = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The size limit of one MIGRATE pipeline in bytes, counting an extra <see cref="BytesPerKey"/> for each key.
    /// </summary>
    public long Window { get; private set; } = MinWindow;

    public static long Weigh(SizedKey key) => key.Bytes + BytesPerKey;

    /// <summary>Estimates how long a key of that size blocks both servers.</summary>
    public static TimeSpan ExpectedStall(long bytes) => TimeSpan.FromSeconds(bytes / BytesPerSecond);

    public void Adjust(long weight, TimeSpan elapsed)
    {
        // Ignore pipelines far from the size limit: one large key does not predict the MIGRATE time of many small ones.
        if (weight < Window / 4 || weight > Window * 2)
        {
            return;
        }

        var fitting = weight * (TargetDuration / elapsed);
        Window = Math.Clamp((long)Math.Min(fitting, Window * 1.25), MinWindow, MaxWindow);
    }
}
