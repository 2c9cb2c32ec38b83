using Slotwise.Redis;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Redis.Data;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>What a server holds, whether it has read it yet, and whether it may be written to.</summary>
sealed class ServerData(ServerProcess server)
{
    readonly List<Action> _whenLoaded = [];
    readonly List<Action> _whenWritable = [];
    readonly List<Func<bool>> _whenReplicated = [];
    AppendOnlyFile? _file;
    TimeSpan? _pausedUntil;
    Appointment? _pauseEnd;
    (TimeSpan Until, Appointment End)? _clientPause;

    public Keyspace Keys { get; private set; } = Keyspace.Empty;

    /// <summary>Whether it reads its data set and answers LOADING.</summary>
    public bool IsLoading { get; private set; }

    /// <summary>Whether the append-only file cannot be written.</summary>
    public bool IsAppendBroken => _file is not null && server.Setup.Volume.IsFull;

    /// <summary>Whether keys of slots that it had lost were deleted here and not on the replicas: then it holds less than its history says.</summary>
    public bool LacksLostKeys { get; private set; }

    public bool ArePaused => (_pausedUntil is { } until && server.Now < until) || _clientPause is not null;

    /// <summary>Whether its file lacks what it copied.</summary>
    public bool IsRewriting { get; private set; }

    /// <summary>How many writes it has refused for a full volume.</summary>
    public int DiskRefusals { get; private set; }

    /// <summary>How many rewrites clients have asked for.</summary>
    public int Rewrites { get; private set; }

    /// <summary>What it finds on its volume at its start.</summary>
    public void Load()
    {
        if (!server.Config.AppendsOnly)
        {
            server.Cluster.VerifyWithData(SlotSet.Empty);
            return;
        }

        _file = AppendOnlyFile.Read(server.Setup.Volume);
        if (_file is null)
        {
            _file = new AppendOnlyFile();
            _file.Rewrite(Keys, server.Profile.Format, server.Now);
            if (!server.Setup.Volume.TryWrite(AppendOnlyFile.Name, _file))
            {
                server.Fail("Fatal: can't open the append-only file");
                return;
            }

            return;
        }

        if (!server.Profile.Reads(_file.Format))
        {
            server.Fail($"Can't handle RDB format version {_file.Format}");
            return;
        }

        if (_file.HasDamagedEnd || _file.HasHole)
        {
            server.Fail("Bad file format reading the append only file");
            return;
        }

        var keys = _file.Keys;
        IsLoading = true;
        server.After(server.World.LoadMinimum + TimeSpan.FromSeconds(keys.Bytes / server.World.LoadBytesPerSecond), () =>
        {
            Keys = keys;
            server.Replication.Restart(keys);
            EndLoading();
            server.Cluster.VerifyWithData(keys.Slots);
        });
    }

    /// <summary>A full copy: what was here is gone at once, and while the copy is read it answers LOADING.</summary>
    public void ReadCopy(Keyspace keys, Action done)
    {
        IsLoading = true;
        Keys = Keyspace.Empty;
        server.After(TimeSpan.FromSeconds(keys.Bytes / server.World.LoadBytesPerSecond), () =>
        {
            Keys = keys;
            LacksLostKeys = false;
            Rewrite();
            done();
            EndLoading();
        });
    }

    public void WhenLoaded(Action action) => _whenLoaded.Add(action);

    /// <summary>A write of a master.</summary>
    public void Write(WriteOperation operation)
    {
        Become(operation.ApplyTo(Keys));
        server.Replication.Append(operation);
        server.Cluster.FollowWrite(operation);
    }

    /// <summary>What it holds from now on.</summary>
    public void Become(Keyspace keys)
    {
        if (keys != Keys)
        {
            Keys = keys;
            if (!IsRewriting)
            {
                _file?.Write(keys, server.Now);
            }
        }
    }

    /// <summary>A reset replica is emptied.</summary>
    public void Clear() => Become(Keyspace.Empty);

    /// <summary>Keys of slots that were lost to a newer epoch are deleted.</summary>
    public void DeleteLost(SlotSet slots)
    {
        var lost = slots.SelectMany(slot => Keys.KeysIn(slot, int.MaxValue)).ToList();
        if (lost.Count == 0)
        {
            return;
        }

        server.Trace($"deletes {lost.Count} keys of slots that it lost");

        foreach (var key in lost)
        {
            if (server.Profile.ReplicatesLostKeys)
            {
                Write(new WriteOperation(WriteKind.Delete, key));
            }
            else
            {
                LacksLostKeys = true;
                Become(Keys.Remove(key));
            }
        }
    }

    /// <summary>Holds writes of clients back, for at most so long.</summary>
    public void PauseWrites(TimeSpan duration)
    {
        _pausedUntil = server.Now + duration;
        _pauseEnd?.Cancel();
        _pauseEnd = server.After(duration, ResumeWrites);
    }

    /// <summary>CLIENT PAUSE WRITE. It only ever gets longer, and ends apart from the pause of a failover.</summary>
    public void PauseClients(TimeSpan duration)
    {
        if (!(_clientPause?.Until >= server.Now + duration))
        {
            server.Fork.CountWrites();
            _clientPause?.End.Cancel();
            _clientPause = (server.Now + duration, server.After(duration, End));
        }

        void End()
        {
            server.Fork.CountWrites(isPauseOver: true);
            _clientPause = null;
            Run(_whenWritable);
        }
    }

    public void ResumeWrites()
    {
        _pausedUntil = null;
        _pauseEnd?.Cancel();
        Run(_whenWritable);
    }

    public void WhenWritable(Action action) => _whenWritable.Add(action);

    /// <summary>Has something tried again whenever a replica has got further; it answers whether it is done.</summary>
    public void WhenReplicated(Func<bool> tryGoOn) => _whenReplicated.Add(tryGoOn);

    public void ReplicaAdvanced() => _whenReplicated.RemoveAll(tryGoOn => tryGoOn());

    /// <summary>A write that found no room has left its mark in the file.</summary>
    public RespValue RefuseForDisk()
    {
        DiskRefusals++;
        _file!.HasHole = true;
        return RespValue.Error("MISCONF Errors writing to the AOF file: No space left on device");
    }

    /// <summary>BGREWRITEAOF, which takes no time here.</summary>
    public RespValue RewriteOnRequest()
    {
        if (IsAppendBroken || IsRewriting)
        {
            return RespValue.Error("ERR Can't execute an AOF background rewriting.");
        }

        Rewrites++;
        _file?.Rewrite(Keys, server.Profile.Format, server.Now);
        return RespValue.SimpleString("Background append only file rewriting started");
    }

    public void LosePower() => _file?.LosePower(server.Now);

    /// <summary>All of what it holds gets into its file, and counts when that is done.</summary>
    void Rewrite()
    {
        IsRewriting = _file is not null && server.World.RewriteTime > TimeSpan.Zero;
        if (IsRewriting)
        {
            server.After(server.World.RewriteTime, End);
        }
        else
        {
            End();
        }

        void End()
        {
            IsRewriting = false;
            _file?.Rewrite(Keys, server.Profile.Format, server.Now);
        }
    }

    void EndLoading()
    {
        IsLoading = false;
        Run(_whenLoaded);
    }

    static void Run(List<Action> actions)
    {
        List<Action> all = [.. actions];
        actions.Clear();
        foreach (var action in all)
        {
            action();
        }
    }
}
