using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Cluster;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>A container with a server: what start.sh decides, the process, and what probe.sh finds.</summary>
public sealed class RedisContainer : IContainer
{
    /// <summary>The words of a probe that does not stay: shell, script and question.</summary>
    const int ProbeOfFirstRelease = 3;

    static readonly TimeSpan LockRetry = TimeSpan.FromSeconds(1);
    static readonly TimeSpan TendInterval = TimeSpan.FromSeconds(10);
    static readonly TimeSpan LostLink = TimeSpan.FromSeconds(2);
    static readonly TimeSpan LongestJoin = TimeSpan.FromSeconds(10);
    static readonly TimeSpan Silence = TimeSpan.FromSeconds(12);
    static readonly TimeSpan SilenceOfTheDead = TimeSpan.FromSeconds(20);

    readonly RedisContainers _all;
    readonly RedisWorld _redis;
    readonly ContainerStart _start;
    readonly SortedDictionary<string, string> _directives;
    readonly Tenure _tenure;
    HandoverHook? _hook;
    TimeSpan? _tendedAt;
    TimeSpan? _readyAt;
    TimeSpan? _joiningSince;
    TimeSpan _pausedAt;
    bool _hasJoined;

    internal RedisContainer(RedisContainers all, RedisWorld redis, ContainerStart start)
    {
        _all = all;
        _redis = redis;
        _start = start;
        _directives = StartFiles.ReadDirectives(start);
        _tenure = new Tenure(start.Volumes[StartFiles.RunVolume], start.Volumes[ClusterNames.DataVolume]);
        PassGate();
    }

    public ContainerEnd? End { get; private set; }

    public Action<ContainerEnd>? Ended { get; set; }

    /// <summary>What decides whether the server may start; null while another process has the volume.</summary>
    public StartGate? Gate { get; private set; }

    /// <summary>The server; null before it was started.</summary>
    public ServerProcess? Server { get; private set; }

    /// <summary>Whether its preStop hook has ended, although the hook could have waited for the next pod.</summary>
    public bool HasHookEndedEarly => _hook?.HasEndedEarly == true;

    internal string Address => _start.Address;

    public bool IsPaused
    {
        get => Server?.IsPaused == true;
        set
        {
            if (Server is { } server)
            {
                server.IsPaused = value;
                _pausedAt = _redis.Simulator.Now;
            }
        }
    }

    public void RunPreStop(Action done)
    {
        if (StartFiles.IsBroken(_start, ConfigMaps.PreStopScript))
        {
            _redis.Simulator.After(TimeSpan.Zero, done);
            return;
        }

        var password = StartFiles.ReadPassword(_start, "operator");
        var nodes = _redis.NodesFor(_start.Address);
        _hook = new HandoverHook(_redis.Simulator, nodes, _start, _tenure, _directives, password)
        {
            IsBlind = _all.HooksAreBlind,
            VotersTake = _all.VotersTake(),
        };
        _hook.Run(done);
    }

    public void Terminate() => Stop(143, server => server.Terminate());

    public void Kill() => Stop(137, server => server.Kill());

    public void LosePower()
    {
        Stop(137, server => server.LosePower());
        Data.Unlock(this);
    }

    public bool Probe(string question)
    {
        // The startup probe is a connection, which the kernel accepts for a server that hangs.
        var isScript = question != "startup";
        if ((isScript && StartFiles.IsBroken(_start, ConfigMaps.ProbeScript))
            || (question == "readiness" && !_hasJoined && StartFiles.IsBroken(_start, ConfigMaps.PreStopScript)))
        {
            return false;
        }

        var stays = _start.Container.ReadinessProbe?.Exec?.Command?.Count > ProbeOfFirstRelease;
        if (question == (stays ? "readiness" : "liveness") && Server is { IsRunning: true, IsPaused: false } && !(_redis.Simulator.Now - _tendedAt < TendInterval))
        {
            _tendedAt = _redis.Simulator.Now;
            Data.ReleaseReserve();
            Data.MakeReserve();
            ReportFiles(Server);
        }

        return question == "readiness" ? stays ? TellReadiness() : FindReady()
            : Server is { IsRunning: true } && Server.ListensOn(ScriptClient.PortFor(StartFiles.ReadTls(_start)))
                && (!IsPaused || !isScript || (stays && _redis.Simulator.Now - _pausedAt < SilenceOfTheDead));
    }

    /// <summary>What volume.sh puts into the title of the process, before the level of the volume.</summary>
    void ReportFiles(ServerProcess server)
    {
        const string Title = "proc-title-template";
        if (MayLogIn(server)
            && StartFiles.ReadCredential(_start, CredentialKeys.Stamp.Name) is { } stamp)
        {
            var level = server.Config.Find(Title).Split(" volume") is [_, var rest] ? $" volume{rest}" : "";
            server.Config.Set([(Title, $"{{title}} {{listen-addr}} {{server-mode}} files {stamp}{level}")]);
        }
    }

    /// <summary>What probe.sh does for a server whose certificate has expired.</summary>
    void TrustNewRoots(ServerProcess server, RedisTls? ofProbe)
    {
        const string Roots = "tls-ca-cert-file";
        if (ofProbe is { Certificate.Certificate: var next, Pinned: { Length: > 0 } shown }
            && next != shown
            && StartFiles.ReadCredential(_start, server.Config.Find("tls-cert-file")[..^3] + "ca") is { } ownRoots
            && !Certificates.IsTrusted(shown, ownRoots, server.World.Epoch + server.Now)
            && Certificates.CanBeLoaded(next)
            && MayLogIn(server))
        {
            (string, string)[] change = [(Roots, StartFiles.WithTls(_start, new(StringComparer.Ordinal))[Roots])];
            if (server.Tls.TryConfigure(change))
            {
                server.Config.Set(change);
            }
        }
    }

    /// <summary>A client whose password is refused goes on as the user default.</summary>
    bool MayLogIn(ServerProcess server) =>
        server.Users!.LetsIn(Credentials.OperatorUser, StartFiles.ReadPassword(_start, "operator"))
        || server.Users.LetsInWithoutPassword(AclUser.Default);

    /// <summary>A probe that stays says no when that has lasted: a link that is lost for a moment is no news, and silence is noticed when the client gives up.</summary>
    bool TellReadiness()
    {
        if (FindReady())
        {
            _readyAt = _redis.Simulator.Now;
            return true;
        }

        return _redis.Simulator.Now - _readyAt < (IsPaused ? Silence : LostLink);
    }

    /// <summary>What a look at the server finds, and notes.</summary>
    bool FindReady()
    {
        if (Server is not { IsRunning: true, IsPaused: false, View: { IsLoading: false } view } server)
        {
            return false;
        }

        Data.Delete(VolumeMarks.Unread);

        // The probe does not verify its own server.
        var tls = StartFiles.ReadTls(_start) is { } read ? read with { Pinned = server.Tls.Own?.Certificate?.Certificate ?? "" } : null;
        if (!ScriptClient.IsAdmitted(server, tls) || !MayLogIn(server))
        {
            TrustNewRoots(server, tls);
            return false;
        }

        _tenure.Note(view.IsMaster, _redis.Simulator.Now);
        if (!view.IsMaster)
        {
            _tenure.NoteHistory(server.Replication.Earlier?.Id);
        }

        return (view.IsMaster || view.IsInSync) && HasJoined(view);
    }

    /// <summary>Whether the process can tell a client where the slots are, has been able to, or has waited long enough for a cluster that lacks something.</summary>
    bool HasJoined(ServerView view)
    {
        if (view.AssignedSlots == 0)
        {
            (_hasJoined, _joiningSince) = (false, null);
        }
        else if (!_hasJoined)
        {
            var isWhole = view is { IsServing: true, AssignedSlots: SlotSet.SlotCount };
            _hasJoined = view is { IsMaster: true, Slots.IsEmpty: true }
                ? isWhole && view.HasHeard
                : isWhole || _redis.Simulator.Now - (_joiningSince ??= _redis.Simulator.Now) >= LongestJoin;
        }

        return _hasJoined;
    }

    Volume Data => _start.Volumes[ClusterNames.DataVolume];

    /// <summary>What the gate reads on the volume is the truth only when nobody else writes to it any more.</summary>
    void PassGate()
    {
        if (End is not null)
        {
            return;
        }

        if (!StartFiles.HostnameOf(_start).EndsWith($".{_start.Pod.Metadata.NamespaceProperty}.svc", StringComparison.Ordinal))
        {
            _redis.Simulator.After(TimeSpan.Zero, () => Finish(new ContainerEnd(1, "Error", "this pod is a copy from another namespace")));
            return;
        }

        if (StartFiles.IsBroken(_start, ConfigMaps.StartScript))
        {
            Finish(new ContainerEnd(1, "Error", ""));
            return;
        }

        if (!_all.MayWrite(_start))
        {
            Finish(new ContainerEnd(1, "Error", "user 999 may not write to the volume: it is read-only"));
            return;
        }

        if (!Data.TryLock(this))
        {
            _redis.Simulator.After(LockRetry, PassGate);
            return;
        }

        Data.ReleaseReserve();
        if (!TryForgetOtherCluster())
        {
            Finish(new ContainerEnd(1, "Error", "start: /data/nodes.conf cannot be written: the volume needs room"));
            return;
        }

        if (StartFiles.HasOnlyTls(_start) && StartFiles.ReadTls(_start) is null)
        {
            Finish(new ContainerEnd(1, "Error", "tls.conf names no certificate yet"));
            return;
        }

        Gate = new StartGate(_all, _redis, _start, StartFiles.HostnameOf(_start), _directives, StartServer) { EndedPredecessor = TakeVolume() };
        Gate.Pass();
    }

    /// <summary>Takes the addresses out of a table that another cluster left; false on a full volume.</summary>
    bool TryForgetOtherCluster()
    {
        var (cluster, hostname) = (StartFiles.ClusterOf(_start), StartFiles.HostnameOf(_start));
        var domain = hostname[hostname.IndexOf('.', StringComparison.Ordinal)..];
        if (Data.Read(VolumeMarks.Cluster) is string other && other != cluster && NodesFile.Read(Data) is { } table
            && !Data.TryWrite(NodesFile.Name, table.WithoutAddresses(domain)))
        {
            return false;
        }

        Data.TryWrite(VolumeMarks.Cluster, cluster);
        return true;
    }

    /// <summary>Writes down whose the volume is, and tells whose it was before.</summary>
    string TakeVolume()
    {
        const string Holders = "lock-holders";
        var uid = _start.Pod.Metadata.Uid!;
        var before = (Data.Read(Holders) as string[] ?? []).LastOrDefault(holder => holder != uid) ?? "";
        Data.TryWrite(Holders, (string[])[before, uid]);
        return before;
    }

    void Stop(int codeAtGate, Action<ServerProcess> end)
    {
        if (Server is { } server)
        {
            end(server);
        }
        else
        {
            Gate?.Close();
            Finish(new ContainerEnd(codeAtGate, "Error", ""));
        }
    }

    void StartServer(string? decision)
    {
        var modules = new StartModules(_start);
        if (modules.Choose(Gate!) is { } refusal)
        {
            Finish(new ContainerEnd(1, "Error", $"start: spec.modules: {refusal}"));
            return;
        }

        var file = decision is null ? "redis.conf" : $"redis-{decision}.conf";
        var directives = StartFiles.WithTls(_start, _directives);
        directives["masterauth"] = StartFiles.ReadPassword(_start, "replication");
        AnnounceAddress(directives);
        if (Fence.IsPrepared(directives) && NodesFile.Read(Data) is { IsMaster: true, Slots.IsEmpty: false })
        {
            directives[ReadOnlyMarker.Directive] = "1";
        }

        var ids = new NodeIds(_start);
        var isRandom = NodesFile.Read(Data) is { } table
            ? !ids.NamesThisPod(table.MyId)
            : _redis.Simulator.Now < _all.RandomIdsUntil;
        Server = _redis.Start(new ServerSetup
        {
            Name = _start.Pod.Metadata.Name!,
            Address = _start.Address,
            Port = int.Parse(directives["port"], CultureInfo.InvariantCulture),
            BusPort = int.Parse(_directives["cluster-port"], CultureInfo.InvariantCulture),
            Hostname = isRandom || ids.AreHostnamesWanted ? StartFiles.HostnameOf(_start) : "",
            IdEnd = isRandom ? "" : ids.End,
            ConfigFile = $"{RedisConfig.RunDirectory}/{StartFiles.ClusterOf(_start)}/{_start.Pod.Metadata.Uid}/{file}",
            Directives = directives,
            Volume = _start.Volumes[ClusterNames.DataVolume],
            Profile = StartFiles.ProfileOf(_start.Container.Image),
            ReadFile = path => StartFiles.ReadCredential(_start, path),
            ReadUsers = () => StartFiles.ReadUsers(_start),
            Modules = modules.Loaded,
            PidFile = modules.PidFile,
        });
        modules.Close(Server.Users!);
        if (StartFiles.ReadCredential(_start, "default-after-loading") is { } reading)
        {
            AdmitReaders(Server, reading);
        }

        Server.Ended = end => Finish(new ContainerEnd(end.ExitCode, end.Reason, end.Message));
        if (Server.End is { } already)
        {
            Finish(new ContainerEnd(already.ExitCode, already.Reason, already.Message));
        }
    }

    static void AdmitReaders(ServerProcess server, string rules)
    {
        if (server.Data.IsLoading)
        {
            server.Data.WhenLoaded(() => AdmitReaders(server, rules));
        }
        else if (!server.Users!.IsOn(AclUser.Default))
        {
            server.Users.Set(AclUser.Default, rules.Split(' '));
        }
    }

    void AnnounceAddress(SortedDictionary<string, string> directives)
    {
        directives.Remove("cluster-announce-ip");
        if (StartFiles.ServiceOf(_start) is not { } service)
        {
            return;
        }

        if (StartFiles.ReadShard(_start)["announces_service"] == "yes")
        {
            directives["cluster-announce-ip"] = service;
        }

        if (NodesFile.Read(Data) is null or { IsMaster: true, Slots.IsEmpty: true })
        {
            directives[FullSyncBlock.DelayDirective] = FullSyncBlock.InfiniteDelay;
        }
    }

    void Finish(ContainerEnd end)
    {
        if (End is null)
        {
            End = end;
            Data.Unlock(this);
            _hook?.Kill();
            Ended?.Invoke(end);
        }
    }
}
