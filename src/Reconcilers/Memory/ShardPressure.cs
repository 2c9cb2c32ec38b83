using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>A command that protects a server's memory, and the server to send it to.</summary>
/// <param name="Intervention">What to report once the command has succeeded; null if no client notices it.</param>
public sealed record Remedy(ServerTrack Server, RedisCommand Command, Intervention? Intervention = null);

/// <summary>
/// Decides all memory remedies for one shard except throttling, which <see cref="ShardPace"/> decides. In the order in
/// which rising memory triggers them: defragment, release free pages and cached scripts, evict, refuse writes. Replicas
/// hold the same keys as their master, so the server with the least headroom determines the master's maxmemory.
/// </summary>
public sealed class ShardPressure
{
    /// <summary>How long pressure stays reported, so that the condition does not flap near the threshold.</summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(1);

    /// <summary>The time until the server's next memory sample shows the effect of a remedy.</summary>
    static readonly TimeSpan TakesEffectWithin = TimeSpan.FromMilliseconds(100);

    static readonly RedisCommand Purge = new("MEMORY", "PURGE");
    static readonly RedisCommand FlushScripts = new("SCRIPT", "FLUSH", "ASYNC");
    static readonly RedisCommand DropReplicas = new("CLIENT", "KILL", "TYPE", "replica");

    readonly MaxMemoryControl _maxMemory = new();
    readonly CompactionTimer _compaction = new();
    readonly SortedDictionary<string, ServerState> _servers = new(StringComparer.Ordinal);
    TimeSpan _reportedAt;

    /// <summary>What has recently consumed the shard's headroom; null if nothing has.</summary>
    public PressureCause? Pressure { get; private set; }

    /// <summary>The pods to replace because their servers are fragmented.</summary>
    public IReadOnlyList<string> ToCompact { get; private set; } = [];

    /// <summary>Returns the commands to send, based on the latest polls of the shard's servers.</summary>
    public List<Remedy> Advance(ServerTrack master, IEnumerable<ServerTrack> others, MemoryPolicy policy)
    {
        var now = master.AnsweredAt!.Value;

        // Skip servers that are loading or awaiting a full sync: their memory says nothing about the master's.
        List<ServerTrack> servers =
        [
            .. others.Where(one => one.Info.IsMasterLinkUp && one.IsCurrentAt(now)).Prepend(master)
                .Where(one => one is { Levels: not null, Info.IsLoading: false }),
        ];
        List<Remedy> remedies = [.. servers.SelectMany(server => Protect(server, master, policy))];
        if (servers.Contains(master) && LimitKeys(master, servers, policy) is { } maxMemory)
        {
            remedies.Add(new(master, ServerCommands.ConfigSet("maxmemory", $"{maxMemory}")));
        }

        var fragmented = servers.FindAll(server => server.Levels!.Value.IsFragmented(server.Use));
        ToCompact =
        [
            .. from server in servers
               where _compaction.Follow(server, isHarmful: _maxMemory.IsLowered && fragmented.Contains(server))
               select server.Pod,
        ];
        var pressure = _maxMemory.IsLowered && servers is not []
            ? new PressureCause(LargestConsumer(servers.MaxBy(server => server.Use.Lasting)!), IsLimiting: true)
            : fragmented is not [] ? new PressureCause(MemoryConsumer.Fragmentation, IsLimiting: false)
            : null;
        Report(pressure, now);
        return remedies;
    }

    /// <summary>Returns the remedies that concern only this server. Each poll result is acted on only once.</summary>
    List<Remedy> Protect(ServerTrack server, ServerTrack master, MemoryPolicy policy)
    {
        var (state, use, levels) = (StateOf(server), server.Use, server.Levels!.Value);
        var at = server.AnsweredAt!.Value;
        if (state.AnsweredAt == at)
        {
            return [];
        }

        state.AnsweredAt = at;
        List<Remedy> remedies = [];
        if (!policy.Given.Contains(MemoryDefaults.Clients)
            && state.Clients.FindChange(server, master, levels) is { } limit)
        {
            remedies.Add(new(server, ServerCommands.ConfigSet(MemoryDefaults.Clients, $"{limit}")));
        }

        if (state.Defragmentation.Advance(server, levels, policy.Given) is [_, ..] settings)
        {
            remedies.Add(new(server, ServerCommands.ConfigSet(settings)));
        }

        if (!(at - state.ReleasedAt < TakesEffectWithin) && Release(server, use, levels) is { } release)
        {
            state.ReleasedAt = at;
            remedies.Add(release);
        }

        return remedies;
    }

    /// <summary>
    /// Returns a command that frees replica buffers, cached scripts or free pages; null if none is due.
    /// </summary>
    static Remedy? Release(ServerTrack server, MemoryUse use, MemoryLevels levels)
    {
        // The replica output buffer limit assumes no fragmentation. A replica in sync resumes from the backlog.
        var headroom = new ContainerMemory(use.Lasting, levels.Limit).Room;
        if (server.Info.Number("mem_clients_slaves") > headroom)
        {
            return new(server, DropReplicas, Intervention.ReplicaBuffer);
        }

        if (use.Lasting > levels.Evict && use.Scripts >= levels.Notable)
        {
            return new(server, FlushScripts, Intervention.ScriptFlush);
        }

        // Purging is useless during a fork, which keeps the pages that its parent releases.
        var isWorthPurging = use.Releasable >= levels.DefragmentFrom / 2 && !server.Info.HasFork;
        return isWorthPurging && use.Lasting + use.Releasable > levels.Evict ? new(server, Purge) : null;
    }

    long? LimitKeys(ServerTrack master, List<ServerTrack> servers, MemoryPolicy policy)
    {
        var levels = master.Levels!.Value;
        var present = MaxMemoryControl.PresentOf(master.Info, levels);
        var allowed = servers.Min(server => StateOf(server).Curve.Follow(
            server.Use, server.Levels!.Value, policy.LowersFrom(master.Info, server.Levels.Value), present));
        var isPressed = servers.Exists(one => one.Use.Lasting > policy.LowersFrom(master.Info, one.Levels!.Value));
        return _maxMemory.Advance(master, levels, allowed, isPressed) is not { } bytes ? null
            : bytes < levels.MaxMemory ? bytes
            : policy.MaxMemory;
    }

    static MemoryConsumer LargestConsumer(ServerTrack server)
    {
        // The levels allow for the overhead that every full server has, so it takes none of the headroom.
        var (use, levels) = (server.Use, server.Levels!.Value);
        var usualOverhead = levels.Full - levels.MaxMemory;
        return new (long Bytes, MemoryConsumer Consumer)[]
        {
            (use.Fragmentation, MemoryConsumer.Fragmentation),
            (use.Sockets, MemoryConsumer.Sockets),
            (use.Scripts, MemoryConsumer.Scripts),
            (use.FixedClientBuffers, MemoryConsumer.Connections),
            (use.Overhead - use.Fragmentation - use.Sockets - use.Scripts - usualOverhead, MemoryConsumer.Other),
        }.MaxBy(one => one.Bytes).Consumer;
    }

    /// <summary>
    /// Updates the reported pressure if the new one is worse, or the old one has been over for a while.
    /// </summary>
    void Report(PressureCause? pressure, TimeSpan now)
    {
        var isWorse = pressure is not null && (Pressure is null || (pressure.IsLimiting && !Pressure.IsLimiting));
        if (isWorse || pressure == Pressure || now - _reportedAt > ReportedFor)
        {
            (Pressure, _reportedAt) = (pressure, now);
        }
    }

    ServerState StateOf(ServerTrack server) =>
        _servers.GetValueOrDefault(server.Pod) ?? (_servers[server.Pod] = new());

    sealed class ServerState
    {
        public MaxMemoryCurve Curve { get; } = new();

        public ClientLimit Clients { get; } = new();

        public Defragmentation Defragmentation { get; } = new();

        public TimeSpan? AnsweredAt { get; set; }

        public TimeSpan? ReleasedAt { get; set; }
    }
}
