using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>
/// The model of prestop.sh, function by function; the script gives the reasons. Both must take the courses of
/// HookCourses. Like the script, it counts in whole seconds.
/// </summary>
sealed class HandoverHook(
    Simulator simulator,
    IRedisServers nodes,
    ContainerStart start,
    Tenure tenure,
    SortedDictionary<string, string> directives,
    string password)
{
    const int LooksBefore = 10;
    const int MostVoters = 20;
    const int Moment = 8;
    const int RedirectSeconds = 10;
    const int PatienceOnVolume = 30;
    const int BetweenQuestions = 5;

    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly int _nodeTimeout = (int)StartFiles.NodeTimeoutOf(directives).TotalSeconds;
    readonly SortedDictionary<string, string> _shard = StartFiles.ReadShard(start);
    readonly ScriptClient _nodes = new(nodes, start, password);
    readonly Process _process = new(simulator, $"{start.Pod.Metadata.Name} handover");
    readonly TimeSpan _began = simulator.Now;
    Look _me = null!;
    List<ClusterNode> _voters = [];
    ClusterNode? _copy;
    int? _copiedAt;
    int? _deniedAt;
    int _nextQuestion = 3;
    bool _passes;
    bool _hasWaited;
    bool _candidateHasMarks;
    bool _mayBeFenced;
    string _doubt = "";

    /// <summary>Whether neither hook looks at the other before it leaves the keys to it: a mutant's fault.</summary>
    public bool IsBlind { get; init; }

    /// <summary>How long the programs take that ask the voters. On a busy host that is seconds.</summary>
    public TimeSpan VotersTake { get; init; }

    /// <summary>Whether it ended although it could have waited longer for the next pod.</summary>
    public bool HasEndedEarly { get; private set; }

    int Elapsed => SecondsSince(_began);

    int Grace => Number("grace");

    bool IsDurable => _shard["volume"] == "yes" && (directives["appendonly"] == "yes" || directives["save"] != "");

    int Patience => Math.Min(Grace - HandoverLimits.ReservedSeconds, IsDurable ? PatienceOnVolume : int.MaxValue);

    bool IsMaster => _me.Myself is { IsMaster: true, Slots.IsEmpty: false };

    /// <summary>Runs as a process of the container.</summary>
    public void Run(Action done) => _process.Start(async () =>
    {
        try
        {
            await HandOverAsync();
        }
        catch (LeaveException left)
        {
            HasEndedEarly = Number("replicas") > 0 && Elapsed < Patience;
            if (left.Message.Length > 0)
            {
                simulator.Trace.Add(start.Pod.Metadata.Name!, $"handover: {left.Message}");
            }

            done();
        }
    });

    /// <summary>It ends with its container.</summary>
    public void Kill() => _process.Kill();

    async Task HandOverAsync()
    {
        await LookOrLeaveAsync();
        if (!IsMaster)
        {
            await EndAsReplicaAsync("");
        }

        for (var look = 0; look < LooksBefore; look++)
        {
            await LookAgainAsync();
        }

        ClusterNode? heir;
        while ((heir = await FindHeirAsync()) is null)
        {
            if (_copy is not null && (!_passes || Elapsed - _copiedAt >= Moment) && await CanRelyOnAsync(_copy))
            {
                throw new LeaveException(_doubt);
            }

            if (_copy is null && !IsPodComing())
            {
                await StandAsideAsync();
                throw new LeaveException(_doubt);
            }

            _hasWaited |= _copy is null;
            await SleepAsync(Second);
            await LookAgainAsync();
        }

        await AwaitTurnAsync();
        throw new LeaveException(Elapsed < Grace - HandoverLimits.ReservedSeconds + 5
            ? await AskToTakeOverAsync(heir)
            : "not now, the servers answered too slowly");
    }

    async Task AwaitTurnAsync()
    {
        var turnBy = Math.Min(Elapsed + Moment, Patience);
        if (Elapsed < turnBy && await HasRivalsAsync(SlotSet.SlotCount))
        {
            await SleepAsync(Second);
            while (Elapsed < turnBy && await HasRivalsAsync(_me.Myself.Slots.First()))
            {
                await SleepAsync(Pause);
            }
        }
    }

    /// <summary>find_rivals</summary>
    async Task<bool> HasRivalsAsync(int belowSlot)
    {
        var earlier = _voters.Where(voter => voter.Slots.First() < belowSlot);
        var found = await Task.WhenAll(earlier.Select(voter => FindAsync(voter.Id, voter.Ip)));
        return found.Any(voter => voter is { IsMaster: true } && IsAside(voter));
    }

    async Task<string> AskToTakeOverAsync(ClusterNode heir)
    {
        await LiftFenceAsync(start.Address);
        var asked = simulator.Now;
        tenure.StandDown(asked);
        if (await AskAsync(heir.Ip, new RedisCommand("CLUSTER", "FAILOVER")) is not [{ IsError: false }])
        {
            return await AwaitCopyAsync($"{heir.Ip} does not take over");
        }

        for (; SecondsSince(asked) < HandoverLimits.Timeout.TotalSeconds + 2; await SleepAsync(Pause))
        {
            if (!await LookAsync())
            {
                break;
            }

            if (!IsMaster)
            {
                await SleepAsync(Second);
                return _hasWaited ? await RedirectClientsAsync(heir) : $"{heir.Ip} has the slots";
            }
        }

        return await AwaitCopyAsync($"{heir.Ip} did not take over");
    }

    async Task<string> RedirectClientsAsync(ClusterNode heir)
    {
        var leavesAt = Math.Min(Elapsed + RedirectSeconds, Patience);
        while (Elapsed < leavesAt && await FindAsync(heir.Id, heir.Ip) is { IsMaster: true } master && !IsAside(master))
        {
            await SleepAsync(Second);
            await LookOrLeaveAsync();
        }

        if (!IsMaster)
        {
            await EndAsReplicaAsync($"{heir.Ip} has the slots");
        }

        return await AwaitCopyAsync($"the slots came back from {heir.Ip}");
    }

    /// <summary>leave_to_a_copy</summary>
    async Task<string> AwaitCopyAsync(string lastWords)
    {
        await StepBackAsync();
        while (true)
        {
            await LookAgainAsync();
            await ChooseAsync();
            if (IsBlind || (_copy is not null && await CanRelyOnAsync(_copy)))
            {
                return lastWords;
            }

            if (!IsPodComing())
            {
                await StandAsideAsync();
                return lastWords;
            }

            await SleepAsync(Second);
        }
    }

    /// <summary>Returns only if the server has become the master.</summary>
    async Task EndAsReplicaAsync(string lastWords)
    {
        var isExcluded = IsAside(_me.Myself);
        await StandAsideAsync();
        var (isAside, masterAsideAt) = (true, (int?)null);
        while (!IsBlind && _me.Info["master_host"] is { Length: > 0 } address && !IsMaster)
        {
            var master = await FindAsync(_me.Myself.MasterId, address);
            if (master is not { IsMaster: true })
            {
                (_doubt, masterAsideAt) = ($"its master {address} does not answer as a master", null);
                if (_me.Info["db0"] is null)
                {
                    break;
                }

                if (!IsPodComing())
                {
                    throw new LeaveException(_doubt);
                }

                _hasWaited = true;
                if (isAside && !isExcluded)
                {
                    await StepBackAsync();
                    isAside = false;
                }

                await SleepAsync(Second);
            }
            else if (IsAside(master))
            {
                if (Elapsed - (masterAsideAt ??= Elapsed) >= HandoverLimits.ReservedSeconds)
                {
                    break;
                }

                await SleepAsync(Pause);
            }
            else if (isAside)
            {
                await LiftFenceAsync(address);
                break;
            }
            else
            {
                await StandAsideAsync();
                isAside = true;
            }

            await LookOrLeaveAsync();
        }

        await SleepAsync(Pause * 2);
        var answers = await LookAsync();
        if (!answers || !IsMaster)
        {
            await LetClientsLearnAsync(answers ? _me.Info["master_replid2"] : null);
            throw new LeaveException(lastWords);
        }

        await StepBackAsync();
    }

    async Task LetClientsLearnAsync(string? history)
    {
        tenure.Note(isMaster: false, simulator.Now);
        if ((tenure.StoodDownAt is { } at && SecondsSince(at) <= 2) || history != tenure.History)
        {
            await SleepAsync(Second);
        }
    }

    /// <summary>can_hand_over: the replica that would take over now; null where none would.</summary>
    async Task<ClusterNode?> FindHeirAsync()
    {
        var candidate = await ChooseAsync();
        _copiedAt ??= _copy is null ? null : Elapsed;
        if (candidate is null || !_me.State.IsOk)
        {
            _doubt = candidate is null ? "no replica can take over" : "not now, cluster_state of this server is not ok";
            return null;
        }

        _passes = true;
        var isTooSoon =
            tenure.StoodDownAt is { } at && SecondsSince(at) <= HandoverLimits.VoterCooldownFactor * _nodeTimeout;
        var hasOpenSlots = _me.Myself is { Migrating.Count: > 0 } or { Importing.Count: > 0 };
        var hidesKeys = _me.Myself.Migrating.Count > 0 && !_candidateHasMarks;
        _copiedAt = hidesKeys && !isTooSoon && Elapsed + Moment < Patience ? Elapsed : _copiedAt;
        _doubt = isTooSoon ? "not now, masters do not vote about it again so soon"
            : hidesKeys || (hasOpenSlots && Elapsed - _copiedAt < Moment) ? "slots are being moved"
            : await VotersKnowAsync(candidate) ? ""
            : $"too few masters know {candidate.Ip} as a replica of this server";
        return _doubt.Length == 0 && await CanRelyOnAsync(candidate) ? candidate : null;
    }

    async Task<bool> CanRelyOnAsync(ClusterNode replica)
    {
        await StandAsideAsync();
        if (IsBlind || (await FindAsync(replica.Id, replica.Ip) is { IsReplica: true } found && !IsAside(found)))
        {
            return true;
        }

        await StepBackAsync();
        (_copy, _copiedAt, _doubt) = (null, null, $"{replica.Ip} is being stopped too");
        return false;
    }

    bool IsPodComing()
    {
        if (Number("replicas") == 0 || Elapsed >= Patience)
        {
            return false;
        }

        var isDeleted = AreNamesGone();
        _doubt = isDeleted ? "the cluster has been deleted" : _doubt;
        return !isDeleted;
    }

    bool AreNamesGone()
    {
        if (Elapsed < _nextQuestion)
        {
            return false;
        }

        _nextQuestion = Elapsed + BetweenQuestions;
        var own = StartFiles.HostnameOf(start);
        _deniedAt = IsNobody(own) && IsNobody(own.Split('.', 2)[1]) ? _deniedAt ?? Elapsed : null;
        return Elapsed - _deniedAt > HandoverLimits.NegativeDnsCacheSeconds;
    }

    bool IsNobody(string name) => start.Resolve("kubernetes.default.svc") is not null && start.Resolve(name) is null;

    async Task<ClusterNode?> ChooseAsync()
    {
        var (best, most) = ((ClusterNode?)null, -1L);
        (_copy, _passes) = (null, false);
        foreach (var node in _me.Nodes.Nodes.Where(node => node.IsReplica && node.MasterId == _me.Myself.Id))
        {
            RedisCommand[] questions =
                [new("INFO"), new("CLUSTER", "MYID"), new("CLUSTER", "INFO"), new("CLUSTER", "NODES")];
            if (node is not { HasFailed: false, IsPossiblyFailing: false, IsInHandshake: false }
                || await AskAsync(node.Ip, questions) is not [var info, var id, var state, var table])
            {
                continue;
            }

            var said = RedisInfo.Parse(info.AsText() ?? "");
            var known = table.IsError ? null : ClusterCommands.Nodes.Read(table);
            if (known is null
                || id.AsText() != node.Id.ToString()
                || !said.ConfigFile.Contains(StartFiles.ClusterOf(start), StringComparison.Ordinal)
                || said is not { IsMasterLinkUp: true, IsMasterSyncInProgress: false })
            {
                _passes |= id.IsError || id.AsText() == node.Id.ToString() || known?.Find(node.Id) is not null;
                continue;
            }

            if (known.Myself is { } myself && IsAside(myself))
            {
                continue;
            }

            var cluster = ClusterInfo.Parse(state.AsText() ?? "");
            var allowedLag = said.TimeSinceMasterIo > Second ? 0 : HandoverLimits.MaxFinalLag;
            var lags = _me.Info.MasterOffset - said.ReplicaOffset > allowedLag;
            _copy = lags ? _copy : node;
            if (lags
                || cluster.CurrentEpoch < _me.State.CurrentEpoch
                || known.Find(_me.Myself.Id)?.Slots.Equals(_me.Myself.Slots) != true)
            {
                _passes = true;
            }
            else if (MayBeElected(cluster) && said.ReplicaOffset > most)
            {
                (best, most) = (node, said.ReplicaOffset);
                _candidateHasMarks = known.Myself?.Migrating.SequenceEqual(_me.Myself.Migrating) == true;
            }
        }

        return best;
    }

    bool MayBeElected(ClusterInfo candidate) => candidate.VoteRequestsSent is not > 0
        || (tenure.MasterSince is { } since
            && SecondsSince(since) > HandoverLimits.CandidateCooldownFactor * _nodeTimeout);

    async Task<bool> VotersKnowAsync(ClusterNode candidate)
    {
        var asked = _me.Nodes.Nodes
            .Where(node => node is { IsMaster: true, IsMyself: false, HasFailed: false, IsPossiblyFailing: false })
            .Where(node => !node.Slots.IsEmpty)
            .Take(MostVoters)
            .ToList();
        var answers = await Task.WhenAll(asked.Select(node => AskAsync(node.Ip, new RedisCommand("CLUSTER", "NODES"))));
        _voters = [.. asked.Where((_, index) => answers[index] is [{ IsError: false } table]
            && ClusterCommands.Nodes.Read(table).Find(candidate.Id) is not null)];
        await SleepAsync(VotersTake);
        var knowing = 1 + answers.Count(answer => answer is [{ IsError: false } table]
            && ClusterCommands.Nodes.Read(table).Find(candidate.Id) is { IsReplica: true } listed
            && listed.Ip == candidate.Ip
            && listed.MasterId == _me.Myself.Id);
        return knowing * 2 > Math.Min(_me.State.Size, MostVoters + 1);
    }

    async Task LookAgainAsync()
    {
        await SleepAsync(Pause);
        await LookOrLeaveAsync();
        if (!IsMaster)
        {
            await EndAsReplicaAsync("another server has the slots already");
        }
    }

    async Task LookOrLeaveAsync()
    {
        var first = simulator.Now;
        for (var asked = first; !await LookAsync(); asked = simulator.Now)
        {
            var isBusy = simulator.Now - asked >= AnswerWithin;
            if (!isBusy || (SecondsSince(first) >= HandoverLimits.BusySeconds && (IsDurable || !IsPodComing())))
            {
                throw new LeaveException("the server does not answer");
            }

            await SleepAsync(Second);
        }

        if (_me.Title == HandoverLimits.DismissedTitle)
        {
            throw new LeaveException("no pod will follow: the cluster or its namespace is deleted");
        }
    }

    async Task<bool> LookAsync()
    {
        var get = ServerCommands.ConfigGet([VolumeReport.Directive, .. Fence.PeriodDirectives]);
        RedisCommand[] questions = [new("INFO"), new("CLUSTER", "INFO"), new("CLUSTER", "NODES"), get];
        if (await AskAsync(start.Address, questions) is not [var info, var state, { IsError: false } table, var config]
            || ClusterCommands.Nodes.Read(table) is not { Myself: { } myself } known)
        {
            return false;
        }

        var title = get.Read(config)[VolumeReport.Directive];
        _mayBeFenced = Fence.IsPrepared(get.Read(config));
        var cluster = ClusterInfo.Parse(state.AsText() ?? "");
        _me = new Look(RedisInfo.Parse(info.AsText() ?? ""), cluster, known, myself, title);
        return true;
    }

    async Task LiftFenceAsync(string address)
    {
        var get = ServerCommands.ConfigGet(ReadOnlyMarker.Directive);
        if (_mayBeFenced
            && ReadOnlyMarker.Read(directives) == 0
            && await AskAsync(address, get) is [{ IsError: false } reply]
            && ReadOnlyMarker.Read(get.Read(reply)) == Fence.MinReplicas)
        {
            await AskAsync(address, ServerCommands.ConfigSet(ReadOnlyMarker.Directive, "0"));
        }
    }

    /// <summary>flags_of: what a node says of itself; null if it does not answer at this address.</summary>
    async Task<ClusterNode?> FindAsync(NodeId? id, string address) =>
        await AskAsync(address, new RedisCommand("CLUSTER", "NODES")) is [{ IsError: false } table]
        && ClusterCommands.Nodes.Read(table).Myself is { } node
        && node.Id == id
            ? node
            : null;

    Task<IReadOnlyList<RespValue>?> StandAsideAsync() => SetFlagAsync("yes");

    Task<IReadOnlyList<RespValue>?> StepBackAsync() => SetFlagAsync("no");

    Task<IReadOnlyList<RespValue>?> SetFlagAsync(string value) =>
        AskAsync(start.Address, new RedisCommand("CONFIG", "SET", "cluster-replica-no-failover", value));

    Task<IReadOnlyList<RespValue>?> AskAsync(string address, params RedisCommand[] commands) =>
        _nodes.AskAsync(address, AnswerWithin, commands);

    Task SleepAsync(TimeSpan time) => Task.Delay(time, _process.Time);

    int SecondsSince(TimeSpan then) => (int)(Math.Floor(simulator.Now.TotalSeconds) - Math.Floor(then.TotalSeconds));

    int Number(string variable) => int.Parse(_shard[variable], CultureInfo.InvariantCulture);

    static bool IsAside(ClusterNode node) => node.Flags.HasFlag(ClusterNodeFlags.NoFailover);

    sealed record Look(RedisInfo Info, ClusterInfo State, ClusterNodesTable Nodes, ClusterNode Myself, string Title);

    /// <summary>The script's exit, with its last words.</summary>
    sealed class LeaveException(string words) : Exception(words);
}
