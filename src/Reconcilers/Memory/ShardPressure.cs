using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>A command that protects a server's memory.</summary>
/// <param name="Server">Who gets it.</param>
/// <param name="Command">The command.</param>
/// <param name="Intervention">What to report once it has succeeded; null if no client notices it.</param>
public sealed record Remedy(ServerTrack Server, RedisCommand Command, Intervention? Intervention = null);

/// <summary>
/// Decides all remedies for one shard except throttling, which <see cref="ShardPace"/> decides. In the order in which
/// rising memory triggers them: defragment, release free pages and cached scripts, evict, refuse writes. A replica
/// holds what its master lets it, so the master's maxmemory follows the server that has the least headroom.
/// </summary>
public sealed class ShardPressure
{
    /// <summary>The condition must not come and go while defragmentation keeps a server near the threshold.</summary>
    static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(1);

    /// <summary>The server's next sample of its memory shows the effect of a remedy by then.</summary>
    static readonly TimeSpan TakesEffectWithin = TimeSpan.FromMilliseconds(100);

    static readonly RedisCommand Purge = new("MEMORY", "PURGE");
    static readonly RedisCommand FlushScripts = new("SCRIPT", "FLUSH", "ASYNC");
    static readonly RedisCommand DropReplicas = new("CLIENT", "KILL", "TYPE", "replica");

    readonly MaxMemoryControl _maxMemory = new();
    readonly CompactionTimer _compaction = new();
    readonly SortedDictionary<string, ServerState> _servers = new(StringComparer.Ordinal);
    TimeSpan _reportedAt;

    /// <summary>What has lately taken the shard's headroom; null if nothing has.</summary>
    public PressureCause? Pressure { get; private set; }

    /// <summary>The pods whose servers should be replaced by fresh copies.</summary>
    public IReadOnlyList<string> ToCompact { get; private set; } = [];

    /// <summary>Takes the newest answers in.</summary>
    /// <param name="master">The master, which has just answered.</param>
    /// <param name="others">The other servers of the shard.</param>
    /// <param name="policy">What the spec leaves to the guard.</param>
    public List<Remedy> Advance(ServerTrack master, IEnumerable<ServerTrack> others, MemoryPolicy policy)
    {
        var now = master.AnsweredAt!.Value;

        // The memory of a server that loads keys or awaits a copy says nothing about its master's.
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
            ? new PressureCause(LargestConsumer(servers.MaxBy(server => server.Use.Lasting)!.Use), IsLimiting: true)
            : fragmented is not [] ? new PressureCause(MemoryConsumer.Fragmentation, IsLimiting: false)
            : null;
        Report(pressure, now);
        return remedies;
    }

    /// <summary>The remedies that concern only this server. Each of its answers is acted on once.</summary>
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

    /// <summary>Frees memory that holds no key.</summary>
    static Remedy? Release(ServerTrack server, MemoryUse use, MemoryLevels levels)
    {
        // The limit for replicas' buffers assumes a compact server. A replica that is in sync resumes from the backlog.
        var headroom = new ContainerMemory(use.Lasting, levels.Limit).Room;
        if (server.Info.Number("mem_clients_slaves") > headroom)
        {
            return new(server, DropReplicas, Intervention.ReplicaBuffer);
        }

        if (use.Lasting > levels.Evict && use.Scripts >= levels.Notable)
        {
            return new(server, FlushScripts, Intervention.ScriptFlush);
        }

        // A fork keeps the pages that its parent releases.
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

    static MemoryConsumer LargestConsumer(MemoryUse use) => new (long Bytes, MemoryConsumer Consumer)[]
    {
        (use.Fragmentation, MemoryConsumer.Fragmentation),
        (use.Sockets, MemoryConsumer.Sockets),
        (use.Scripts, MemoryConsumer.Scripts),
        (use.FixedClientBuffers, MemoryConsumer.Connections),
        (use.Overhead - use.Fragmentation - use.Sockets - use.Scripts, MemoryConsumer.Other),
    }.MaxBy(one => one.Bytes).Consumer;

    /// <summary>A report stands until a worse one replaces it, or it has been untrue for a while.</summary>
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
