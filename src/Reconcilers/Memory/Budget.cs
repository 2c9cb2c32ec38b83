namespace Slotwise.Reconcilers.Memory;

public enum BudgetKind
{
    /// <summary>The memory of a server whose fork runs.</summary>
    Fork,

    /// <summary>The memory of a replica that will fork for its append-only file as soon as it has its copy.</summary>
    ComingFork,

    /// <summary>The master's buffer of writes for a copy, or for a replica that is behind.</summary>
    Buffer,

    /// <summary>The writes that a server keeps from its append-only file while the disk syncs.</summary>
    AofBuffer,

    /// <summary>The headroom of a server whose fragmentation or socket buffers are growing.</summary>
    Growth,
}

/// <summary>Memory that writes use up until some work has ended.</summary>
/// <param name="Kind">What the memory is for.</param>
/// <param name="Server">Whose memory it is.</param>
/// <param name="Room">Bytes that there are.</param>
/// <param name="Spent">Bytes that are used up.</param>
/// <param name="Rate">Bytes that writes use up in a second, at their present pace.</param>
/// <param name="TimeLeft">For how long the work will go on, probably.</param>
public sealed record Budget(BudgetKind Kind, ServerTrack Server, long Room, long Spent, double Rate, TimeSpan TimeLeft)
{
    /// <summary>The part of the room that may be used in the end. The rest is for what estimates miss.</summary>
    const double Aim = 0.8;

    /// <summary>The part of the room that writes may use at any pace. Most forks end within it.</summary>
    const double FreePart = 0.6;

    /// <summary>No part of so many bytes is free, as even the slowest writes may need them all.</summary>
    const long NeverFree = 96 << 20;

    /// <summary>What writes do within this time cannot be taken back by the next decision.</summary>
    static readonly TimeSpan Reaction = TimeSpan.FromMilliseconds(300);

    /// <summary>Whether the next writes may kill the server.</summary>
    public bool IsExhausted { get; init; }

    /// <summary>For a fork that cannot be given up: the work that its room probably still bears.</summary>
    public double? WorkLeft { get; init; }

    /// <summary>The factor by which writes may speed up. Below 1, they have to slow down.</summary>
    /// <param name="failures">How many copies have failed in a row. Each makes the next one more frugal.</param>
    public double Leeway(int failures)
    {
        failures += Kind == BudgetKind.Fork && Server.Files.IsBehind ? 1 : 0;
        var even = ((Room * Aim / (1 + failures)) - Spent) / TimeLeft.TotalSeconds;
        var free = failures > 0 ? 0 : (((Room - NeverFree) * FreePart) - Spent) / Reaction.TotalSeconds;
        return Math.Max(0, Math.Max(even, free)) / Math.Max(1, Rate);
    }
}
