namespace Slotwise.Applications;

/// <summary>Opens connections as the other CLI commands do, with our TLS, credentials and port-forwards.</summary>
sealed class Dialer(RedisCredentials? credentials, ApplicationClientOptions options)
{
    static readonly RedisCommand Echo = new("ECHO", "");
    static readonly RedisCommand Slots = new("CLUSTER", "SLOTS");

    readonly ClusterNodesFromSlots _nodes = new();

    /// <summary>Whether the user may send ECHO; false once a seed has denied it.</summary>
    public bool MayEcho { get; private set; } = true;

    /// <summary>Queries all seeds in parallel, and uses the first reply that has assigned slots.</summary>
    public async Task<Membership> DiscoverAsync(IEnumerable<RedisEndpoint> seeds, CancellationToken cancellationToken)
    {
        using var found = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var answers = seeds.Select(seed => QuerySeedAsync(seed, found.Token)).ToList();
        await foreach (var answer in Task.WhenEach(answers))
        {
            if (answer.IsCompletedSuccessfully && await answer is { HasSlots: true } membership)
            {
                await found.CancelAsync();
                return membership;
            }
        }

        return await (answers.Find(answer => answer.IsCompletedSuccessfully) ?? answers[^1]);
    }

    /// <summary>
    /// Connects and verifies the server's identity. Another cluster's pod may have the address now, and
    /// StackExchange.Redis would adopt its slot map.
    /// </summary>
    public async Task<Stream> OpenAsync(ListedMember member, Membership membership, CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync(member.Endpoint, cancellationToken);
        try
        {
            var table = await ReadTableAsync(connection, member.Endpoint, cancellationToken);
            var isFromSlots = table.Myself is null;
            var isExpected = isFromSlots
                ? !membership.HasSlots || membership.SharesServerWith(new Membership(table, member.Endpoint))
                : table.Myself?.Id == member.Id;
            if (!isExpected)
            {
                throw new RedisConnectionException(member.Endpoint, "another server has this address now");
            }

            var stream = connection.TakeStream();
            return isFromSlots || !MayEcho ? new RestrictedUserStream(stream, member.Endpoint, _nodes) : stream;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    async Task<Membership> QuerySeedAsync(RedisEndpoint seed, CancellationToken cancellationToken)
    {
        await using var connection = await ConnectAsync(seed, cancellationToken);
        if (await connection.ExecuteAsync([Echo], cancellationToken) is [{ ErrorCode: "NOPERM" }])
        {
            MayEcho = false;
        }

        return new Membership(await ReadTableAsync(connection, seed, cancellationToken), seed);
    }

    async Task<ClusterNodesTable> ReadTableAsync(
        RedisConnection connection, RedisEndpoint queried, CancellationToken cancellationToken)
    {
        try
        {
            return await connection.ExecuteAsync(ClusterCommands.Nodes, cancellationToken);
        }
        catch (RedisServerException refusal) when (refusal.Code == "NOPERM")
        {
            var slots = await connection.ExecuteAsync(Slots, cancellationToken);
            return ClusterNodesTable.Parse(_nodes.Write(slots, queried));
        }
    }

    Task<RedisConnection> ConnectAsync(RedisEndpoint announced, CancellationToken cancellationToken) =>
        RedisConnection.ConnectAsync(options.Remap(announced), credentials, options.Connection, cancellationToken);
}
