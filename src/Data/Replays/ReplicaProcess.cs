using Slotwise.Data.Servers;

namespace Slotwise.Data.Replays;

/// <summary>Runs and monitors a temporary server as the replica of a <see cref="StandInMaster"/>.</summary>
sealed class ReplicaProcess(FolderHost host, ReplayLog log)
{
    const string Settings = """
        bind 127.0.0.1
        maxclients 16
        logfile server.log
        loglevel warning
        rename-command MIGRATE ""
        rename-command REPLICAOF ""
        rename-command SLAVEOF ""
        repl-timeout 1000000
        repl-diskless-load on-empty-db
        repl-diskless-sync yes
        repl-diskless-sync-delay 0
        proto-max-bulk-len 64gb
        client-query-buffer-limit 64gb
        save ""
        rdbcompression no
        rdbchecksum yes
        crash-log-enabled no
        ignore-warnings ARM64-COW-BUG
        """;

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(30);

    ServerAddress? _address;
    int? _exitCode;
    bool _exceededMemory;

    public bool HasClusterMode { get; init; }

    /// <summary>The memory limit. Exceeding it stops the server with a <see cref="MemoryLimitException"/>.</summary>
    public long? MemoryLimit { get; init; }

    /// <summary>Starts the temporary server, passes it to <paramref name="use"/>, and stops it afterwards.</summary>
    /// <exception cref="IOException">The server has failed.</exception>
    public T Run<T>(Func<ReplayReplica, CancellationToken, T> use, CancellationToken token) =>
        ReplayHosts.RunWithPlainBus(more => Run(more, use, token));

    /// <summary>Scans what the temporary replay server has logged so far for failed commands.</summary>
    public void ReadLog()
    {
        RotateLog();
        RotateLog();
    }

    T Run<T>(string moreSettings, Func<ReplayReplica, CancellationToken, T> use, CancellationToken token)
    {
        _exitCode = null;
        log.ClearCause();
        host.CreateDirectory(token);
        try
        {
            using var master = new StandInMaster();
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
            using var kill = new CancellationTokenSource();
            using var closing = stop.Token.Register(master.Dispose);
            var port = Configure(master, moreSettings, token);
            var running = Workers.Start(() => RunServer(stop, kill.Token));
            try
            {
                return Use(master, port, use, stop);
            }
            catch (Exception error) when (error is IOException or OperationCanceledException
                or TransferException { Reason: Failure.Interrupted })
            {
                token.ThrowIfCancellationRequested();
                throw _exceededMemory ? new MemoryLimitException() : Explain(error, running);
            }
            finally
            {
                stop.Cancel();
                Shutdown(running, kill);
            }
        }
        finally
        {
            host.ReleaseDirectory();
        }
    }

    T Use<T>(
        StandInMaster master, int port, Func<ReplayReplica, CancellationToken, T> use, CancellationTokenSource stop)
    {
        // Log in only after the server has connected as a replica. Until then, another process may have its port.
        master.Accept(stop.Token);
        _address = new("the temporary server", new("127.0.0.1", port), new("default", master.Password), null);
        using var control = SystemPlatform.Instance.Connect(_address, stop.Token);
        using var watched = SystemPlatform.Instance.Connect(_address, stop.Token);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        var watching = Workers.Start(() => TransferException.Catch(() => Watch(watched, stop, done.Token)));
        try
        {
            return use(new ReplayReplica(master, control, stop.Token), stop.Token);
        }
        finally
        {
            done.Cancel();
            watching.Await();
        }
    }

    int Configure(StandInMaster master, string moreSettings, CancellationToken token)
    {
        var port = ReplayHosts.FindFreePort();
        var role = HasClusterMode
            ? $"cluster-enabled yes\ncluster-port {ReplayHosts.FindFreePort()}\ncluster-replica-no-failover yes"
            : $"databases 1024\nreplicaof 127.0.0.1 {master.Port}";
        var logins = $"requirepass {master.Password}\nmasterauth {master.Password}";
        Write(IReplayHost.Settings, $"{Settings}\nport {port}\n{logins}\n{role}\n{moreSettings}");
        var (ofMaster, own) = (new string('a', 40), new string('b', 40));
        Write("nodes.conf", $"""
            {ofMaster} 127.0.0.1:{master.Port}@{master.BusPort} master - 0 0 1 connected
            {own} :0@0 myself,slave {ofMaster} 0 0 0 connected
            vars currentEpoch 1 lastVoteEpoch 0

            """);
        return port;

        void Write(string name, string text) => host.Write(name, to => to.Write(Encoding.ASCII.GetBytes(text)), token);
    }

    void RunServer(CancellationTokenSource stop, CancellationToken kill)
    {
        try
        {
            _exitCode = host.Run(kill);
        }
        finally
        {
            stop.Cancel();
        }
    }

    /// <summary>Enforces the memory limit, and rotates the log, which may grow by a line per command.</summary>
    void Watch(Server server, CancellationTokenSource stop, CancellationToken done)
    {
        while (true)
        {
            SystemPlatform.Instance.Sleep(PollInterval, done);
            RotateLog();
            var memory = ServerCommands.Info("memory");
            if (MemoryLimit is { } limit
                && memory.Read(server.SendAsync([memory], ReplayHosts.ReplayTimeout, done).Await()[0]) is var info
                && Math.Max(info.UsedMemory, info.ResidentMemory) > limit)
            {
                _exceededMemory = true;
                stop.Cancel();
            }
        }
    }

    /// <summary>
    /// Rotates the log, and reads the file from the previous rotation. The server reopens its log for each line, so it
    /// may still be writing one to the file that was just renamed.
    /// </summary>
    void RotateLog()
    {
        var (current, moved) = (Path.Combine(host.Folder, "server.log"), Path.Combine(host.Folder, "moved.log"));
        lock (log)
        {
            if (File.Exists(moved))
            {
                log.Read(File.OpenRead(moved));
                File.Delete(moved);
            }

            if (File.Exists(current))
            {
                File.Move(current, moved);
            }
        }
    }

    IOException Explain(Exception error, Task running)
    {
        // A dying server's connection closes shortly before its exit code is available, so wait for that.
        Task.WaitAny([running], TimeSpan.FromSeconds(2));
        if (running.Exception?.InnerException is IOException ofHost)
        {
            return ofHost;
        }

        ReadLog();
        if (_exitCode is not null)
        {
            log.Read(host.OpenFile(IReplayHost.Log, CancellationToken.None));
        }

        return error is IOException { Message: not StandInMaster.Disconnected } own
            ? own
            : log.Explain(_exitCode, _exitCode is null ? error.Message : null);
    }

    void Shutdown(Task running, CancellationTokenSource kill)
    {
        if (_address is not null && !running.IsCompleted)
        {
            using var limit = new CancellationTokenSource(ExitTimeout);
            TransferException.Catch(() =>
            {
                using var server = SystemPlatform.Instance.Connect(_address, limit.Token);
                server.Send([new("SHUTDOWN", "NOSAVE", "NOW")], limit.Token);
            });
            Task.WaitAny([running], ExitTimeout);
        }

        kill.Cancel();
        Task.WaitAny(running);
    }
}

/// <summary>Thrown when a server that runs in parallel with others exceeds its share of the memory.</summary>
sealed class MemoryLimitException : Exception;
