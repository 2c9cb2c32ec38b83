using Slotwise.Data.Rdb;

namespace Slotwise.Data.Replays;

/// <summary>
/// Converts an append-only file to an RDB file by loading it into a real server. Sending its commands as a client would
/// lose the keys whose first TTL has passed.
/// </summary>
sealed class TemporaryServer(IReadOnlyList<IReplayHost> hosts)
{
    /// <summary>
    /// The server's configuration. It must listen somewhere, so it gets a Unix socket. MIGRATE is disabled because
    /// scripts could call it. appenddirname deliberately fails on servers before 7.0, which would never exit.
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

    /// <summary>Converts an append-only file to an RDB file, on the first host whose server can load it.</summary>
    /// <param name="name">The file's name in messages.</param>
    /// <param name="fill">Appends the AOF's files. It is called again for each host that is tried.</param>
    public ReplayResult Replay(string name, Action<ReplayFile> fill, CancellationToken token)
    {
        if (hosts is [])
        {
            throw new TransferException(Failure.UnknownFormat, $"{name} is an append-only file, which needs a server");
        }

        const string Remedy = "load a copy into the kind of server that wrote it, and use the dump of SAVE";
        return ReplayHosts.TryEach(
            hosts,
            name,
            Remedy,
            (host, limit) =>
                ReplayHosts.RunWithPlainBus(more => Run(host, FindVersion(host, limit), more, fill, limit)),
            token);
    }

    static ReplayResult Run(
        IReplayHost host, RdbVersion version, string moreSettings, Action<ReplayFile> fill, CancellationToken token)
    {
        host.CreateDirectory(token);
        try
        {
            ReplayFile file = null!;
            host.Write("appendonly.aof", stream => file = Write(stream, version, fill), token);
            var settings = $"{Settings}\n{(file.NeedsClusterMode ? DescribeClusterMode() : "databases 1024")}\n";
            host.Write(IReplayHost.Settings, to => to.Write(Encoding.ASCII.GetBytes(settings + moreSettings)), token);
            var exitCode = host.Run(token);
            var log = new ReplayLog();
            log.Read(host.OpenFile(IReplayHost.Log, token));
            List<string> warnings =
            [
                .. log.CheckFailures(isModuleCommand: _ => false),
                .. file.Uncertain.All.Select(UncertainKeys.Describe),
            ];
            return exitCode == 0 && log.HasSaved
                ? new ReplayResult(host.OpenFile("dump.rdb", token), file.Checksum, [.. file.ModuleData], warnings)
                : throw log.Explain(exitCode);
        }
        finally
        {
            host.ReleaseDirectory();
        }
    }

    static ReplayFile Write(Stream stream, RdbVersion version, Action<ReplayFile> fill)
    {
        using var chunks = new ChunkWriter(256 << 10, chunk => stream.Write(chunk));
        var file = new ReplayFile(chunks, version);
        fill(file);
        file.SaveAndExit();
        chunks.EndChunk();
        return file;
    }

    /// <summary>
    /// Returns the settings for cluster mode, which requires a bus port. A script's CLUSTER MEET is harmless: it only
    /// records an address, and the timer that connects to it does not run while the server loads.
    /// </summary>
    static string DescribeClusterMode() =>
        $"cluster-enabled yes\nbind 127.0.0.1\ncluster-port {ReplayHosts.FindFreePort()}";

    /// <summary>Replays an empty file, to check that the server runs and to learn its RDB version.</summary>
    RdbVersion FindVersion(IReplayHost host, CancellationToken token)
    {
        if (!_versions.TryGetValue(host, out var version))
        {
            using var dump = Run(host, version: default, moreSettings: "", fill: _ => { }, token).Dump;
            var header = new byte[RdbVersion.HeaderLength];
            dump.ReadExactly(header);
            version = RdbVersion.Of(header) ?? throw new IOException("it writes no RDB file");
            dump.Position = 0;
            using var reader = new RdbReader(dump);
            version = version with { BackLengthForm = reader.ReadOrigin().BackLengthForm };
            _versions[host] = version;
        }

        return version;
    }
}

/// <param name="Dump">The RDB file, including expired keys. It is already unlinked, and the caller closes it.</param>
/// <param name="Checksum">The checksum of the append-only file.</param>
sealed record ReplayResult(
    FileStream Dump, ulong Checksum, IReadOnlyList<string> ModuleData, IReadOnlyList<string> Warnings);
