using Slotwise.Simulation.Redis.Data;

namespace Slotwise.Simulation.Redis.Replication;

/// <summary>The side of a master: who follows it, and what it sends them.</summary>
sealed partial class ReplicationState
{
    /// <summary>A write of a master, after it has taken effect.</summary>
    public void Append(WriteOperation operation)
    {
        History.Append(operation);
        Applied = History.End;
        Forward();
    }

    /// <summary>At the master: somebody wants to follow, from an offset of a history on, or afresh.</summary>
    public void Accept(ReplicationLink link, History? history, long offset)
    {
        if (!IsOff && !IsLinkUp)
        {
            // NOMASTERLINK Can't SYNC while not connected with my master
            link.CloseAtMaster();
            return;
        }

        if (_server.Data.IsLoading)
        {
            link.CloseAtMaster();
            return;
        }

        _replicas.Add(link);
        link.AcknowledgedAt = _server.Seconds;
        if (history is not null && HasBacklog && offset >= _backlogStart && offset <= Applied
            && (history == History || (history == _earlier && offset <= _earlierUpTo)))
        {
            link.Stage = ReplicaStage.Online;
            CountReplicas();
            link.Sent = offset;
            link.Acknowledged = offset;
            var current = History;
            link.Tell(replica => replica.Continue(link, current));
            link.Pump(History, Applied);
            return;
        }

        link.Stage = ReplicaStage.WaitsForSnapshot;
        BeginFullCopy(link);
    }

    /// <summary>An endless delay ends only when it is changed, which a server sees within a second.</summary>
    void BeginFullCopy(ReplicationLink link)
    {
        if (!link.IsOpenAtMaster)
        {
            return;
        }

        if (_server.Config.SyncDelay > TimeSpan.FromDays(1))
        {
            _server.After(TimeSpan.FromSeconds(1), () => BeginFullCopy(link));
            return;
        }

        link.Tell(replica => replica.BeginCopy(link));
        if (!HasBacklog)
        {
            _earlier = null;
            StartHistory();
            _backlogStart = Applied;
        }

        _server.After(_server.Config.SyncDelay, () => SendSnapshot(link));
    }

    /// <summary>At the master: how much a replica has.</summary>
    public void HearAcknowledgement(ReplicationLink link, long offset)
    {
        link.Acknowledged = Math.Max(link.Acknowledged, offset);
        link.AcknowledgedAt = _server.Seconds;
        if (link.Stage == ReplicaStage.SendsSnapshot)
        {
            link.Stage = ReplicaStage.Online;
            CountReplicas();
            link.Pump(History, Applied);
        }

        _server.Data.ReplicaAdvanced();
    }

    /// <summary>At the master: replicas are to say at once how much they have (REPLCONF GETACK).</summary>
    public void AskForAcknowledgements()
    {
        foreach (var link in _replicas)
        {
            link.Tell(replica =>
            {
                var offset = replica.Applied;
                link.Ask(master => master.HearAcknowledgement(link, offset));
            });
        }
    }

    /// <summary>refreshGoodReplicasCount: once a second, and when a link or a directive changes.</summary>
    public void CountReplicas() => GoodReplicas = _replicas.Count(link =>
        link.Stage == ReplicaStage.Online && _server.Seconds - link.AcknowledgedAt <= _server.Config.MinReplicasMaxLag);

    /// <summary>WAIT with a time-out that ends at once. Its question is part of the stream.</summary>
    public int Wait()
    {
        if (IsOff && !_server.Data.ArePaused && _replicas.Count > 0)
        {
            Append(WriteOperation.Ping);
            AskForAcknowledgements();
        }

        return GoodReplicas;
    }

    public void LoseReplica(ReplicationLink link)
    {
        link.CloseAtMaster();
        _replicas.Remove(link);
        CountReplicas();
    }

    /// <summary>CLIENT LIST TYPE replica. The id of a connection is made of its address.</summary>
    public string ListReplicas() => string.Concat(_replicas.Select(link =>
        $"id={link.Replica.Address} addr={link.Replica.Address}:40000 flags=S\n"));

    /// <summary>CLIENT KILL, by such an id or of all replicas.</summary>
    public int KillReplicas(string? id)
    {
        var links = _replicas.FindAll(link => id is null || link.Replica.Address == id);
        links.ForEach(LoseReplica);
        return links.Count;
    }

    public void DropReplicas()
    {
        foreach (var link in _replicas)
        {
            link.CloseAtMaster();
        }

        _replicas.Clear();
        CountReplicas();
    }

    void StartHistory() => History = new History(_server.RandomId().ToString(), _server.Data.Keys, History, Applied);

    void Forward()
    {
        TrimBacklog();
        foreach (var link in _replicas)
        {
            link.Pump(History, Applied);
        }
    }

    void TrimBacklog()
    {
        if (_backlogStart is { } start)
        {
            _backlogStart = Math.Max(start, Applied - _server.Config.BacklogSize);
        }
    }

    void Admit(ReplicationLink link, ReplicationState replica, string user, string password)
    {
        if (_server.Users?.LetsIn(user.Length > 0 ? user : "default", password) == false)
        {
            link.CloseAtMaster();
            return;
        }

        var history = replica._isOffsetKnown ? replica.History : null;
        Accept(link, history, replica.Applied);
    }

    void SendSnapshot(ReplicationLink link)
    {
        if (!link.IsOpenAtMaster || link.Stage != ReplicaStage.WaitsForSnapshot)
        {
            return;
        }

        var (keys, history, offset) = (_server.Data.Keys, History, Applied);
        var open = _server.Profile.ReplicatesSetSlot ? _server.Cluster.CopyOpenSlots() : ([], []);
        link.Stage = ReplicaStage.SendsSnapshot;
        link.Sent = offset;
        var duration = _server.World.SyncMinimum + TimeSpan.FromSeconds(keys.Bytes / _server.World.SyncBytesPerSecond);
        _server.Fork.Begin(link, duration);
        _server.After(duration, () => link.Tell(replica => replica.TakeCopy(link, keys, history, offset, () => replica._server.Cluster.TakeOpenSlots(open))));
    }
}
