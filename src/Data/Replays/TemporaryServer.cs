using Slotwise.Data.Rdb;

namespace Slotwise.Data.Replays;

/// <summary>
/// Turns an append-only file into an RDB file, by a real server that loads it. Sent as a client's commands, the file
/// would lose the keys whose first TTL has passed.
/// </summary>
sealed class TemporaryServer(IReadOnlyList<IReplayHost> hosts)
{
    /// <summary>
    /// A server has to listen somewhere, so it gets a socket in its folder. Scripts could call MIGRATE. Servers before
    /// 7.0 refuse appenddirname, and must: they would not end.
    /// </summary>
    const string Settings = """
        port 0
        unixsocket socket
        unixsocketperm 600
        maxclients 16
        rename-command MIGRATE ""
        rename-command REPLICAOF ""
        rename-command SLAVEOF ""
        appendonly yes
        appenddirname parts
        appendfsync no
        aof-load-truncated no
        proto-max-bulk-len 64gb
        save ""
        rdbcompression no
        rdb-save-incremental-fsync no
        crash-log-enabled no
        ignore-warnings ARM64-COW-BUG
        """;

    readonly Dictionary<IReplayHost, RdbVersion> _versions = [];

    /// <param name="name">The file's, for messages.</param>
    /// <param name="fill">Adds the parts. It is called again for each host that is tried.</param>
    public ReplayResult Replay(string name, Action<ReplayFile> fill, CancellationToken token)
    {
        if (hosts is [])
        {
            throw new TransferException(Failure.UnknownFormat, $"{name} is an append-only file, which needs a server");
        }

        const string Remedy = "load a copy into the kind of server that wrote it, and use the dump of SAVE";
        return ReplayHosts.TryEach(
            hosts, name, Remedy, (host, limit) => Run(host, FindVersion(host, limit), fill, limit), token);
    }

    static ReplayResult Run(IReplayHost host, RdbVersion version, Action<ReplayFile> fill, CancellationToken token)
    {
        host.Enter(token);
        try
        {
            ReplayFile file = null!;
            host.Write("appendonly.aof", stream => file = Write(stream, version, fill), token);
            var settings = $"{Settings}\n{(file.NeedsClusterMode ? DescribeClusterMode() : "databases 1024")}\n";
            host.Write(IReplayHost.Settings, stream => stream.Write(Encoding.ASCII.GetBytes(settings)), token);
            var exitCode = host.Run(token);
            var log = new ReplayLog();
            log.Read(host.Take(IReplayHost.Log, token));
            List<string> warnings =
                [.. log.Judge(isOfModule: _ => false), .. file.Doubts.All.Select(DoubtfulKeys.Describe)];
            return exitCode == 0 && log.HasSaved
                ? new ReplayResult(host.Take("dump.rdb", token), file.Checksum, [.. file.ModuleData], warnings)
                : throw log.Explain(exitCode);
        }
        finally
        {
            host.Leave();
        }
    }

    static ReplayFile Write(Stream stream, RdbVersion version, Action<ReplayFile> fill)
    {
        using var chunks = new ChunkWriter(256 << 10, chunk => stream.Write(chunk));
        var file = new ReplayFile(chunks, version);
        fill(file);
        file.End();
        chunks.EndChunk();
        return file;
    }

    /// <summary>
    /// Such a server insists on a bus port. A script's CLUSTER MEET only notes an address: servers dial from a timer,
    /// which does not run while they load.
    /// </summary>
    static string DescribeClusterMode() =>
        $"cluster-enabled yes\nbind 127.0.0.1\ncluster-port {ReplayHosts.FindFreePort()}";

    /// <summary>An empty file shows that the server runs, and which format it has.</summary>
    RdbVersion FindVersion(IReplayHost host, CancellationToken token)
    {
        if (!_versions.TryGetValue(host, out var version))
        {
            using var dump = Run(host, version: default, fill: _ => { }, token).Dump;
            var header = new byte[RdbVersion.HeaderLength];
            dump.ReadExactly(header);
            version = RdbVersion.Of(header) ?? throw new IOException("it writes no RDB file");
            _versions[host] = version;
        }

        return version;
    }
}

/// <param name="Dump">A file without a name, which the caller closes. It also has the keys that have expired.</param>
/// <param name="Checksum">Of the append-only file.</param>
sealed record ReplayResult(
    FileStream Dump, ulong Checksum, IReadOnlyList<string> ModuleData, IReadOnlyList<string> Warnings);
