namespace Slotwise.Data.Servers;

/// <summary>
/// Routes commands to the owners of their slots, retrying across failovers and slot migrations. A command may be sent
/// twice, so it must be idempotent. The router is thread-safe.
/// </summary>
/// <param name="onRefresh">Receives the masters at each refresh, and whether a former one is unresponsive.</param>
sealed class SlotRouter(
    ServerList servers, IReadOnlyList<LuaScript> scripts, Action<IReadOnlyList<ClusterNode>, bool>? onRefresh,
    IPlatform platform, CancellationToken lifetime) : IDisposable
{
    /// <summary>How long commands are retried: enough for a failover.</summary>
    static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(25);

    readonly Lock _refreshing = new();
    volatile Owners _owners = new([]);
    DateTimeOffset _refreshedAt;
    TransferException? _failure;

    public IReadOnlyList<Server> Masters => [.. _owners.Masters.Select(master => master.Server)];

    /// <summary>
    /// Identifies the cluster's current master processes. It changes with every failover and restart, so a caller can
    /// tell that its earlier writes may be lost.
    /// </summary>
    public string MastersId => _owners.MastersId;

    /// <summary>Opens dedicated connections to all servers, which no other thread can block.</summary>
    public ConnectedCluster Connect(CancellationToken token) =>
        ConnectedCluster.OpenAsync(servers, platform, new TransferProgress(), token).Await();

    public Server? OwnerOf(int slot) => _owners.BySlot[slot];

    /// <summary>Sends each command to the master of its slot, with retries, and returns the replies in order.</summary>
    /// <param name="mastersId">Throws once <see cref="MastersId"/> differs from this, unless it is null.</param>
    public RespValue[] Run(
        IEnumerable<(int Slot, RedisCommand Command)> commands, CancellationToken token, string? mastersId = null)
    {
        var left = commands.Select((one, index) => new Call(index, one.Slot, one.Command)).ToList();
        var replies = new RespValue[left.Count];
        for (var began = platform.Now; ; Refresh(minInterval: TimeSpan.FromMilliseconds(20)))
        {
            var owners = _owners;
            if (mastersId is not null && mastersId != owners.MastersId)
            {
                throw new TransferException(Failure.Interrupted, "the cluster's masters have changed during a copy");
            }

            var sends = left.GroupBy(call => owners.BySlot[call.Slot])
                .Select(calls => SendAsync(calls.Key, [.. calls], replies, token));
            left = [.. Task.WhenAll(sends).Await().SelectMany(calls => calls)];
            if (left.Count == 0)
            {
                return replies;
            }

            var waited = platform.Now - began;
            if (waited >= RetryTimeout)
            {
                throw new TransferException(
                    Failure.ClusterUnavailable, $"slot {left[0].Slot} is not served: {_failure?.Message}");
            }

            platform.Sleep(TimeSpan.FromMilliseconds(Math.Clamp(waited.TotalMilliseconds / 5, 10, 250)), token);
        }
    }

    /// <summary>
    /// Rereads slot ownership from the known masters, and from other servers only if slots are missing.
    /// </summary>
    public void Refresh(TimeSpan minInterval = default)
    {
        lock (_refreshing)
        {
            if (platform.Now - _refreshedAt < minInterval)
            {
                return;
            }

            var known = Task.WhenAll(Masters.Select(server => QueryAsync(server.Address, server))).Await();
            var masters = known.OfType<Master>().Where(master => master.Serves).ToList();
            if (masters.Sum(master => master.Node.Slots.Count) != SlotSet.SlotCount)
            {
                var names = masters.Select(master => master.Server.Address.Name);
                var others = servers(lifetime).Await().ExceptBy(names, address => address.Name);
                var found = Task.WhenAll(others.Select(address => QueryAsync(address, server: null))).Await();
                masters.AddRange(found.OfType<Master>().Where(master => master.Serves));
            }

            onRefresh?.Invoke([.. masters.Select(master => master.Node)], known.Contains(null));
            _owners = new Owners(masters);
            _refreshedAt = platform.Now;
        }
    }

    public void Dispose() => _owners.Masters.ForEach(master => master.Server.Dispose());

    /// <summary>Sends commands to one master, stores the replies, and returns the commands to retry.</summary>
    async Task<List<Call>> SendAsync(Server? owner, List<Call> calls, RespValue[] replies, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var again = new List<Call>();
        try
        {
            // Do not pass the caller's token: cancelling would close this connection, which other threads share.
            var answers = owner is null
                ? []
                : await owner.SendAsync([.. calls.Select(call => call.Command)], Blocking.ReplyTimeout, lifetime);
            foreach (var (call, answer) in calls.Zip(answers))
            {
                replies[call.Index] = answer;
                if (answer.IsError && owner!.Refusal("a write", answer.ErrorText) is var refusal)
                {
                    _failure = refusal.IsTransient || answer.ErrorCode == "NOSCRIPT" ? refusal : throw refusal;
                    again.Add(call);
                }
            }

            if (again.Exists(call => replies[call.Index].ErrorCode == "NOSCRIPT"))
            {
                await LoadScriptsAsync(owner!);
            }

            return owner is null ? calls : again;
        }
        catch (TransferException error) when (error.IsTransient)
        {
            _failure = error;
            return calls;
        }
    }

    Task<RespValue[]> LoadScriptsAsync(Server server) =>
        Task.WhenAll(scripts.Select(script => server.RunAsync(script.Load, lifetime)));

    async Task<Master?> QueryAsync(ServerAddress address, Server? server)
    {
        Master? master = null;
        try
        {
            var isNew = server is null;
            server ??= await Server.ConnectAsync(address, platform, lifetime);
            RedisCommand[] queries = [ClusterCommands.Nodes, ClusterCommands.Info, Shard.Replication];
            var replies = await server.SendAsync(queries, Blocking.ReplyTimeout, lifetime);
            replies = [.. replies.Select(reply => server.Check("a status query", reply))];
            var node = ClusterCommands.Nodes.Read(replies[0]).Myself!;
            var serves = node is { IsMaster: true, Slots.IsEmpty: false } && ClusterCommands.Info.Read(replies[1]).IsOk;
            if (isNew && serves)
            {
                await LoadScriptsAsync(server);
            }

            var termId = server.Info.RunId + Shard.Replication.Read(replies[2])["master_replid2"];
            master = new Master(server, node, termId, serves);
        }
        catch (TransferException error)
        {
            _failure = error;
        }

        if (server is not null && master is not { Serves: true })
        {
            await server.DisposeAsync();
        }

        return master;
    }

    readonly record struct Call(int Index, int Slot, RedisCommand Command);

    sealed record Master(Server Server, ClusterNode Node, string TermId, bool Serves);

    sealed class Owners
    {
        public Owners(List<Master> masters)
        {
            Masters = masters;
            MastersId = string.Join(' ', masters.Select(master => master.TermId).Order(StringComparer.Ordinal));
            foreach (var master in masters.OrderBy(master => master.Node.ConfigEpoch))
            {
                foreach (var slot in master.Node.Slots)
                {
                    BySlot[slot] = master.Server;
                }
            }
        }

        public List<Master> Masters { get; }

        public string MastersId { get; }

        public Server?[] BySlot { get; } = new Server?[SlotSet.SlotCount];
    }
}
