using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Redis.Cluster;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>The gate of law 5 as gate.sh has it: a server that lost its memory waits until it is known that nobody else has what it had.</summary>
public sealed class StartGate
{
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Two questions, each given up after a second.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    static readonly TimeSpan Quick = TimeSpan.FromMilliseconds(50);

    /// <summary>A replica that may have taken over and hangs is ended by its kubelet by then.</summary>
    static readonly TimeSpan Hung = TimeSpan.FromMinutes(3);

    /// <summary>How much longer than cluster-node-timeout an election takes.</summary>
    static readonly TimeSpan Election = TimeSpan.FromSeconds(4);

    readonly RedisContainers _all;
    readonly ContainerStart _start;
    readonly Action<string?> _open;
    readonly bool _appendsOnly;
    readonly bool _syncsAlways;
    readonly TimeSpan _timeout;
    readonly TimeSpan _began;
    readonly NodesFile? _was;
    readonly GateInquiry _inquiry;
    readonly string[] _logins;
    List<string>[] _formerHolders = [];
    TimeSpan _heldAt;
    TimeSpan? _ownerSince;
    TimeSpan _reachedAt;
    bool _isClosed;

    internal StartGate(RedisContainers all, RedisWorld redis, ContainerStart start, string hostname, SortedDictionary<string, string> directives, Action<string?> open)
    {
        _all = all;
        _start = start;
        _open = open;
        _appendsOnly = directives.GetValueOrDefault("appendonly") == "yes";
        _syncsAlways = directives.GetValueOrDefault("appendfsync") == "always";
        _timeout = StartFiles.NodeTimeoutOf(directives);
        Simulator = redis.Simulator;
        _began = Simulator.Now;
        _was = NodesFile.Read(Data);
        Hostname = hostname;
        _logins = StartFiles.ReadGateLogins(start);
        if (_was is not null && !WasMaster && new GateInquiry(all, redis, start, hostname, _was).IsForgotten)
        {
            TakeNewId(_was);
            _was = NodesFile.Read(Data);
        }

        _inquiry = new GateInquiry(all, redis, start, hostname, _was) { FileEnd = LoadsEverything ? AppendOnlyFile.Read(Data)?.WrittenAt : null };
    }

    /// <summary>Whether the server waits there.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>What it waits for.</summary>
    public string WaitsFor { get; private set; } = "";

    /// <summary>The uid of the pod that had the volume before this one; empty for none.</summary>
    internal string EndedPredecessor { get; init; } = "";

    /// <summary>Whether there is data on the volume, however old.</summary>
    internal bool HasDump => _appendsOnly && AppendOnlyFile.Read(Data) is not null;

    /// <summary>The name that it answers to.</summary>
    internal string Hostname { get; }

    /// <summary>The cluster that it belongs to.</summary>
    internal string ClusterUid => StartFiles.ClusterOf(_start);

    /// <summary>Whether it is a replica, and can copy a master.</summary>
    internal IEnumerable<ServerProcess> Masters => _inquiry.FindMasters(NodesFile.Read(Data));

    Simulator Simulator { get; }

    Volume Data => _start.Volumes[ClusterNames.DataVolume];

    bool HasPermission => _start.ReadFile("pod", "start-empty") == _was!.MyId.ToString();

    bool WasMaster => _was is { IsMaster: true, Slots.IsEmpty: false };

    /// <summary>Whether its file has everything but the last second.</summary>
    bool LoadsEverything => HasDump && Data.Read(VolumeMarks.MemoryOnly) is null && !IsKnownToBeDamaged;

    /// <summary>The script checks the file only after a start that failed.</summary>
    bool IsKnownToBeDamaged =>
        _appendsOnly && Data.Read(VolumeMarks.Unread) is not null && AppendOnlyFile.Read(Data) is { } file
        && (file.HasDamagedEnd || file.HasHole);

    /// <summary>Whether the node has no slots, not even open ones.</summary>
    bool HasNotJoined =>
        NodesFile.Read(Data) is { Slots.IsEmpty: true } table && !table.Importing.Concat(table.Migrating).Any();

    /// <summary>What it tells an operator.</summary>
    internal RespValue Answer(RedisCredentials? login, RedisCommand question) => question switch
    {
        _ when !_logins.Contains(ServerUsers.Hash(login?.Password ?? "")) =>
            RespValue.Error("WRONGPASS invalid username-password pair or user is disabled."),
        { Name: "INFO" } => RespValue.Text($"config_file:{RedisConfig.RunDirectory}/{ClusterUid}/{_start.Pod.Metadata.Uid}/gate.conf\r\n"),
        _ when question.ArgumentText(1) == "waits" => RespValue.Text(WaitsFor),
        _ => RespValue.Text(EndedPredecessor),
    };

    /// <summary>Lets the server start now or later.</summary>
    internal void Pass()
    {
        if (_all.StartsAlways || (_was is { IsMaster: false } && !_inquiry.IsAddressFollowed))
        {
            Open(null);
            return;
        }

        if (!WasMaster)
        {
            _inquiry.AskSiblingsOnly();
        }

        IsWaiting = true;
        Look();
    }

    internal void Close()
    {
        _isClosed = true;
        IsWaiting = false;
    }

    /// <summary>The other nodes ban an id that they have forgotten. An id of an earlier release names no pod.</summary>
    void TakeNewId(NodesFile table)
    {
        var bytes = new byte[NodeId.TextLength / 2];
        Simulator.NewRandom($"successor of {table.MyId}").NextBytes(bytes);
        var end = new NodeIds(_start).End;
        var id = NodeId.Parse(Convert.ToHexStringLower(bytes)[..^end.Length] + end);
        if (Data.TryWrite(NodesFile.Name, table.WithMyId(id)))
        {
            Simulator.Trace.Add(_start.Pod.Metadata.Name!, $"gate: node {table.MyId} is {id} now");
        }
    }

    /// <summary>Everybody is asked at once; the slowest answer is waited for.</summary>
    void Look() => Simulator.After(_inquiry.IsAnybodySilent ? Patience : Quick, () =>
    {
        if (_isClosed)
        {
            return;
        }

        if (MayStart(out var decision))
        {
            Open(decision);
        }
        else
        {
            Simulator.After(Pause, () =>
            {
                if (!_isClosed)
                {
                    Look();
                }
            });
        }
    });

    bool MayStart(out string? decision)
    {
        decision = null;
        var waited = Simulator.Now - _began;
        var lodgers = _inquiry.FindLodgers();
        var (heirs, missing, unheard, owner) = _inquiry.Ask();
        if (WasMaster && LoadsEverything && _syncsAlways)
        {
            heirs.Clear();
        }

        var loaders = missing.FindAll(_inquiry.NoteLoader);
        RecallSilentReplicas(waited, lodgers, heirs, loaders);
        if (lodgers.Count > 0)
        {
            return Say($"the master of {string.Join(' ', lodgers)} was at this address, and that replica would copy this server");
        }

        if (owner is { } id)
        {
            _ownerSince ??= waited;
            if (heirs.Count > 0 && waited - _ownerSince < _timeout)
            {
                return Say($"another node owns the slots by now, but {string.Join(' ', heirs)} does not follow it yet");
            }

            decision = "replaced";
            if (_was!.Nodes.Any(node => node.Id == id))
            {
                Data.TryWrite(NodesFile.Name, _was.SteppedDown(id));
            }

            return true;
        }

        if (WasMaster && LoadsEverything)
        {
            if (unheard.Count > 0 && FindWayOut(waited) is { } wayOut)
            {
                _reachedAt = waited;
                return Say($"a replica may have taken over, but these do not answer and no other master can tell: {string.Join(' ', unheard)}; {wayOut}");
            }

            return heirs.Count == 0 || waited - _reachedAt >= (_timeout * 2) + Election || Say($"the last writes may be missing on this volume, and {string.Join(' ', heirs)} has them");
        }

        if (heirs.Count > 0)
        {
            return Say($"the keys in memory are lost, but {string.Join(' ', heirs)} still has them");
        }

        return !WasMaster || MayStartEmpty(missing, loaders.Count > 0, waited, out decision);
    }

    /// <summary>How the wait for a silent replica ends; null if it has ended.</summary>
    string? FindWayOut(TimeSpan waited) => waited < Hung ? "waiting"
        : HasPermission ? null
        : $"to start from this volume: {PodAnnotations.StartEmpty}={_was!.MyId}";

    void RecallSilentReplicas(TimeSpan waited, params List<string>[] holders)
    {
        _heldAt = holders.Any(hosts => hosts.Count > 0) ? waited : _heldAt;
        foreach (var (hosts, former) in holders.Zip(waited - _heldAt < Hung ? _formerHolders : []))
        {
            hosts.AddRange(former.Where(_inquiry.IsSilent));
        }

        _formerHolders = holders;
    }

    /// <summary>Nobody who answers has what this one had.</summary>
    bool MayStartEmpty(List<string> missing, bool isLoading, TimeSpan waited, out string? decision)
    {
        decision = null;
        if (missing.Count > 0 && waited < _timeout * 2)
        {
            return Say($"the keys in memory are lost: waiting for these, which may still have them: {string.Join(' ', missing)}");
        }

        var wayOut = isLoading ? "it loads" : missing.Exists(_inquiry.IsUnheard) ? FindWayOut(waited) : null;
        if (HasDump && wayOut is not null)
        {
            return Say($"the dump here may be outdated, and {string.Join(' ', missing)} may have more; {wayOut}");
        }

        var known = missing.Where(_inquiry.Follows).ToList();
        if (HasDump || known.Count == 0)
        {
            decision = HasDump ? "restored" : "emptied";
            return true;
        }

        if (HasPermission)
        {
            decision = "resigned";
            return true;
        }

        return Say($"the keys in memory are lost, and only {string.Join(' ', known)} may have them");
    }

    void Open(string? decision)
    {
        IsWaiting = false;
        if (IsKnownToBeDamaged && AppendOnlyFile.Read(Data) is { HasHole: true } holed)
        {
            holed.HasHole = false;
            decision = decision == "restored" && LoadsEverything ? null : decision;
        }

        if (_appendsOnly)
        {
            Data.Delete(VolumeMarks.MemoryOnly);
        }
        else
        {
            Data.TryWrite(VolumeMarks.MemoryOnly, "");
        }

        // What a newer server wrote, the one that is started would not read; its master has it.
        if (AppendOnlyFile.Read(Data) is { } file && !StartFiles.ProfileOf(_start.Container.Image).Reads(file.Format)
            && (Masters.Any() || (HasNotJoined && _inquiry.FindMasters().Any())))
        {
            Data.Delete(AppendOnlyFile.Name);
        }
        else if (IsKnownToBeDamaged)
        {
            AppendOnlyFile.Read(Data)!.HasDamagedEnd = false;
        }

        if (_appendsOnly)
        {
            Data.TryWrite(VolumeMarks.Unread, "");
        }

        if (decision is not null)
        {
            Simulator.Trace.Add(_start.Pod.Metadata.Name!, string.Create(CultureInfo.InvariantCulture, $"gate: started as {decision} after {(Simulator.Now - _began).TotalSeconds:0} s"));
        }

        if (NodesFile.Read(Data) is { } table && new NodeIds(_start) is { AreHostnamesWanted: false } ids
            && !ids.NamesThisPod(table.MyId) && _inquiry.FindServingMaster(table) is { } master)
        {
            var meet = ClusterCommands.Meet(_start.Address, ClusterPorts.Data, master.Setup.BusPort);
            master.Cluster.Execute(meet, "CLUSTER MEET");
            TakeNewId(table);
        }

        _open(decision);
    }

    /// <summary>Says why it does not start yet.</summary>
    bool Say(string what)
    {
        if (what != WaitsFor)
        {
            WaitsFor = what;
            Simulator.Trace.Add(_start.Pod.Metadata.Name!, $"gate: {what}");
        }

        return false;
    }
}
