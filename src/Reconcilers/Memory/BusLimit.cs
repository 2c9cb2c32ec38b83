using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Adjusts one server's <c>cluster-link-sendbuf-limit</c> (<see cref="BusBuffers"/>). No fixed value can tell a large
/// message from the backlog of a frozen peer, but time can: a message drains, and a backlog keeps growing. So the limit
/// normally admits large messages, and shrinks to the unused maxmemory while a peer does not read.
/// </summary>
public sealed class BusLimit
{
    /// <summary>The most bytes that the links to one healthy peer hold for gossip.</summary>
    const long PerPeer = 32 << 10;

    /// <summary>The polls that must see a backlog, as two could have met separate large messages by chance.</summary>
    const int PollsToStall = 3;

    static readonly TimeSpan StallsAfter = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the limit stays low after the last backlog. A closed link is opened again at once, and its socket
    /// buffers fill before the server queues anything.
    /// </summary>
    static readonly TimeSpan StaysLowFor = TimeSpan.FromSeconds(10);

    /// <summary>How long backlogs that do not grow keep the limit low, as a healthy publisher has them too.</summary>
    static readonly TimeSpan DistrustedFor = TimeSpan.FromMinutes(1);

    /// <summary>How long a backlog counts as the cause of the holes that evicted keys have left.</summary>
    static readonly TimeSpan RememberedFor = TimeSpan.FromMinutes(1);

    /// <summary>The current series of polls in which the backlog has not drained.</summary>
    (TimeSpan Since, int Polls, long First, long Peak)? _series;

    TimeSpan? _stalledAt;
    TimeSpan _grownAt;
    TimeSpan _backlogAt;

    /// <summary>The largest backlog in bytes since the links were last calm for a while.</summary>
    public long RecentBacklog { get; private set; }

    /// <summary>Records the server's latest poll, and returns the new limit in bytes; null for no change.</summary>
    public long? Advance(MemoryTracker server, MemoryLevels levels, MemoryPolicy policy)
    {
        var (info, use, now) = (server.Info, server.Use, server.AnsweredAt!.Value);
        var backlog = use.BusBuffers >= (BusBuffers.MinLimit / 2) + (policy.Peers * PerPeer) ? use.BusBuffers : 0;
        Record(backlog, now);

        var copies = BusBuffers.CountCopies(info.RedisVersion, policy.Peers);
        var lasting = info.UsedMemory - use.WriteBuffers - use.BusBuffers - info.ClientMemory + use.FixedClientBuffers;

        // A quarter of the unused maxmemory is left for writes, and for the allocator's rounding of the buffers.
        var fitting = BusBuffers.Round((MaxMemoryControl.CurrentOf(info, levels) - lasting) * 3 / 4 / copies);
        var usual = Math.Max(
            BusBuffers.SafeLimit(levels, policy.LargestMessage, copies), Math.Min(policy.LargestMessage, fitting));
        var wanted = IsStalled(now) ? Math.Min(usual, fitting) : usual;
        var present = DirectiveValues.ParseBytes(server.Settings.GetValueOrDefault(BusBuffers.Directive, ""));
        return wanted == present ? null : wanted;
    }

    void Record(long backlog, TimeSpan now)
    {
        // The backlog of a frozen peer shrinks a little whenever the kernel enlarges a socket buffer.
        _series = backlog == 0 ? null
            : _series is { } series && backlog > series.Peak / 2
                ? series with { Polls = series.Polls + 1, Peak = Math.Max(series.Peak, backlog) }
            : (now, 1, backlog, backlog);
        var isGrowing = _series is var (since, polls, first, peak)
            && now - since >= StallsAfter && polls >= PollsToStall && peak - first >= BusBuffers.MinLimit / 2;
        _grownAt = isGrowing ? now : _grownAt;
        _stalledAt = isGrowing || (backlog > 0 && IsStalled(now) && now - _grownAt < DistrustedFor) ? now : _stalledAt;
        RecentBacklog = Math.Max(backlog, now - _backlogAt < RememberedFor ? RecentBacklog : 0);
        _backlogAt = backlog > 0 ? now : _backlogAt;
    }

    /// <summary>Whether a peer has recently stopped reading, so that links may be closed.</summary>
    public bool IsStalled(TimeSpan now) => now - _stalledAt < StaysLowFor;
}
