using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>A command that protects a server's memory, and the server to send it to.</summary>
/// <param name="Intervention">What to report once the command has succeeded; null if no client notices it.</param>
public sealed record Remedy(MemoryTracker Server, RedisCommand Command, Intervention? Intervention = null);

/// <summary>
/// Decides all memory remedies for one shard except throttling, which <see cref="WriteThrottle"/> decides. In the order
/// in which rising memory triggers them: defragment, release free pages and cached scripts, evict, refuse writes.
/// Replicas hold the same keys as their master, so the server with the least headroom determines the master's
/// maxmemory.
/// </summary>
public sealed class ShardPressure
{
    /// <summary>
    /// How long memory pressure stays in the status after it is over, so that the condition does not flap near the
    /// threshold.
    /// </summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The minimum interval between commands that free memory, such as MEMORY PURGE: only the server's next memory
    /// sample shows their effect.
    /// </summary>
    static readonly TimeSpan TakesEffectWithin = TimeSpan.FromMilliseconds(100);

    static readonly RedisCommand Purge = new("MEMORY", "PURGE");
    static readonly RedisCommand FlushScripts = new("SCRIPT", "FLUSH", "ASYNC");
    static readonly RedisCommand DropReplicas = new("CLIENT", "KILL", "TYPE", "replica");

    readonly MaxMemoryControl _maxMemory = new();
    readonly CompactionTimer _compaction = new();
    readonly SortedDictionary<string, ServerState> _servers = new(StringComparer.Ordinal);
    TimeSpan _reportedAt;

    /// <summary>
    /// The cause of the shard's recent memory pressure, such as fragmentation; null if there was none.
    /// </summary>
    public PressureCause? Pressure { get; private set; }

    /// <summary>The pods to replace because their servers are fragmented.</summary>
    public IReadOnlyList<string> ToCompact { get; private set; } = [];

    /// <summary>Whether a peer has recently stopped reading from the cluster bus of one of the servers.</summary>
    public bool HasStalledBus(TimeSpan now) => _servers.Values.Any(server => server.Bus.IsStalled(now));

    /// <summary>
    /// Returns the commands that keep the shard's servers within their memory limits, such as a lower maxmemory, based
    /// on their latest INFO replies.
    /// </summary>
    public List<Remedy> Advance(MemoryTracker master, IEnumerable<MemoryTracker> others, MemoryPolicy policy)
    {
        var now = master.AnsweredAt!.Value;

        var all = others.Where(one => one.IsCurrentAt(now)).Prepend(master).Where(one => one.Levels is not null);

        // Skip servers that are loading or awaiting a full sync: their memory says nothing about the master's.
        var servers = all.Where(one => (one == master || one.Info.IsMasterLinkUp) && !one.Info.IsLoading).ToList();
        List<Remedy> remedies = [];
        foreach (var server in all.Where(one => StateOf(one).AnsweredAt != one.AnsweredAt))
        {
            // Each INFO reply is acted on only once.
            StateOf(server).AnsweredAt = server.AnsweredAt;
            remedies.AddRange(Configure(server, policy));
            remedies.AddRange(servers.Contains(server) ? Protect(server, master, policy) : []);
        }

        if (servers.Contains(master) && FindMaxMemory(master, servers, policy) is { } maxMemory)
        {
            remedies.Add(new(master, ServerCommands.ConfigSet("maxmemory", $"{maxMemory}")));
        }

        var fragmented = servers.FindAll(server => server.Levels!.Value is var levels
            && levels.IsFragmented(server.Use) && OwnFragmentation(server) >= levels.ReportFrom);
        ToCompact =
        [
            .. from server in servers
               where _compaction.Update(server, fragmented.Contains(server), _maxMemory.IsLowered)
               select server.Pod,
        ];
        var pressure = _maxMemory.IsLowered && servers is not []
            ? new PressureCause(LargestConsumer(servers.MaxBy(server => server.Use.SteadyState)!), IsLimiting: true)
            : fragmented is not [] ? new PressureCause(MemoryConsumer.Fragmentation, IsLimiting: false)
            : null;
        Report(pressure, now);
        return remedies;
    }

    /// <summary>Returns the settings that a server needs even while it has no link to its master.</summary>
    IEnumerable<Remedy> Configure(MemoryTracker server, MemoryPolicy policy)
    {
        if (StateOf(server).Bus.Advance(server, server.Levels!.Value, policy) is { } limit
            && !policy.UserDirectives.Contains(BusBuffers.Directive))
        {
            yield return new(server, ServerCommands.ConfigSet(BusBuffers.Directive, $"{limit}"));
        }

        if (Defragmentation.DisableIfUnsafe(server, policy.UserDirectives) is [_, ..] settings)
        {
            yield return new(server, ServerCommands.ConfigSet(settings));
        }
    }

    /// <summary>
    /// Returns the commands that protect one server's memory: setting <c>maxmemory-clients</c>, enabling
    /// defragmentation, and freeing memory.
    /// </summary>
    List<Remedy> Protect(MemoryTracker server, MemoryTracker master, MemoryPolicy policy)
    {
        var (state, use, levels) = (StateOf(server), server.Use, server.Levels!.Value);
        var at = server.AnsweredAt!.Value;
        List<Remedy> remedies = [];
        if (!policy.UserDirectives.Contains(MemoryDefaults.ClientsDirective)
            && state.Clients.FindChange(server, master, levels) is { } limit)
        {
            remedies.Add(new(server, ServerCommands.ConfigSet(MemoryDefaults.ClientsDirective, $"{limit}")));
        }

        if (state.Defragmentation.Advance(server, levels, policy.UserDirectives) is [_, ..] settings)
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
    static Remedy? Release(MemoryTracker server, MemoryUse use, MemoryLevels levels)
    {
        // Drop the replicas if their buffers exceed the headroom, which fragmentation can leave smaller than their
        // output buffer limit assumes. A replica in sync resumes from the backlog.
        var headroom = new ContainerMemory(use.SteadyState, levels.Limit).Headroom;
        if (server.Info.Number("mem_clients_slaves") > headroom)
        {
            return new(server, DropReplicas, Intervention.ReplicaBuffer);
        }

        if (use.SteadyState > levels.EvictFrom && use.Scripts >= levels.ReportFrom)
        {
            return new(server, FlushScripts, Intervention.ScriptFlush);
        }

        // Purging is useless during a fork, which keeps the pages that its parent releases.
        var isWorthPurging = use.Releasable >= levels.DefragmentFrom / 2 && !server.Info.HasFork;
        return isWorthPurging && use.SteadyState + use.Releasable > levels.EvictFrom ? new(server, Purge) : null;
    }

    long? FindMaxMemory(MemoryTracker master, List<MemoryTracker> servers, MemoryPolicy policy)
    {
        var levels = master.Levels!.Value;
        var present = MaxMemoryControl.CurrentOf(master.Info, levels);
        var allowed = servers.Min(server => StateOf(server).Curve.Update(
            server.Use, server.Levels!.Value, policy.LoweringThreshold(master.Info, server.Levels.Value), present));
        var isUnderPressure = servers.Exists(one =>
            one.Use.SteadyState > policy.LoweringThreshold(master.Info, one.Levels!.Value));
        return _maxMemory.Advance(master, levels, allowed, isUnderPressure) is not { } bytes ? null
            : bytes < levels.MaxMemory ? bytes
            : policy.MaxMemory;
    }

    /// <summary>
    /// Returns the fragmentation that no recent backlog of the cluster bus explains. A backlog evicts keys, and the
    /// next writes fill their holes again.
    /// </summary>
    long OwnFragmentation(MemoryTracker server) => server.Use.Fragmentation - StateOf(server).Bus.RecentBacklog;

    MemoryConsumer LargestConsumer(MemoryTracker server)
    {
        // The overhead that every full server has is already budgeted, so it does not count as a consumer.
        var (use, levels) = (server.Use, server.Levels!.Value);
        var usualOverhead = levels.FullUsage - levels.MaxMemory;
        return new (long Bytes, MemoryConsumer Consumer)[]
        {
            (OwnFragmentation(server), MemoryConsumer.Fragmentation),
            (StateOf(server).Bus.RecentBacklog, MemoryConsumer.ClusterBus),
            (use.Sockets, MemoryConsumer.Sockets),
            (use.Scripts, MemoryConsumer.Scripts),
            (use.FixedClientBuffers, MemoryConsumer.Connections),
            (use.Overhead - use.Fragmentation - use.Sockets - use.Scripts - usualOverhead, MemoryConsumer.Other),
        }.MaxBy(one => one.Bytes).Consumer;
    }

    /// <summary>
    /// Updates the memory pressure shown in the status if the new one is worse, or the old one has been over for a
    /// while.
    /// </summary>
    void Report(PressureCause? pressure, TimeSpan now)
    {
        var isWorse = pressure is not null && (Pressure is null || (pressure.IsLimiting && !Pressure.IsLimiting));
        if (isWorse || pressure == Pressure || now - _reportedAt > ReportedFor)
        {
            (Pressure, _reportedAt) = (pressure, now);
        }
    }

    ServerState StateOf(MemoryTracker server) =>
        _servers.GetValueOrDefault(server.Pod) ?? (_servers[server.Pod] = new());

    sealed class ServerState
    {
        public MaxMemoryCurve Curve { get; } = new();

        public ClientLimit Clients { get; } = new();

        public BusLimit Bus { get; } = new();

        public Defragmentation Defragmentation { get; } = new();

        public TimeSpan? AnsweredAt { get; set; }

        public TimeSpan? ReleasedAt { get; set; }
    }
}
