namespace Slotwise.Reconcilers.State;

/// <summary>
/// Asks further questions about what the first round left open. A settled cluster needs none of them.
/// </summary>
/// <param name="redis">The Redis nodes.</param>
/// <param name="pods">The pods of the cluster, with what their servers said.</param>
/// <param name="credentials">The operator's login.</param>
/// <param name="cancellationToken">Stops waiting.</param>
sealed class DetailObserver(
    IRedisNodes redis,
    IReadOnlyList<PodObservation> pods,
    RedisCredentials? credentials,
    CancellationToken cancellationToken)
{
    const string RunningTrims = "cluster_slot_migration_active_trim_running";

    /// <summary>For up to 16384 counts in one batch.</summary>
    static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Most unknown nodes are gone, and the pass waits for them. No answer proves nothing.</summary>
    static readonly TimeSpan UnknownNodeTimeout = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The replica answered a moment ago. If it does not now, it is asked again before it is promoted.
    /// </summary>
    static readonly TimeSpan OffsetsTimeout = TimeSpan.FromMilliseconds(300);

    static readonly RedisCommand<RedisInfo> WhoAreYou = ServerCommands.Info("server");

    readonly List<Member> _members = Member.Of(pods);
    readonly ILookup<NodeId, Member> _byId = Member.Of(pods).ToLookup(member => member.Id);

    /// <summary>Finds out which masters hold keys of slots without a clear owner.</summary>
    /// <param name="isComplete">
    /// Whether every pod answers and all slots had owners once, so that a slot without an owner has lost it.
    /// </param>
    public async Task<SlotKeys> CountKeysAsync(bool isComplete)
    {
        var masters = _members.FindAll(member => member.Server.IsMaster);
        var slots = FindSlotsInQuestion(masters, isComplete);
        var answers = slots.IsEmpty
            ? []
            : await Task.WhenAll(masters.Select(master => FindHeldSlotsAsync(master, slots)));
        return new SlotKeys(slots, ByNode(answers));
    }

    /// <summary>
    /// Open slots and slots that several masters claim; if every pod answers, also those that no master claims.
    /// </summary>
    static SlotSet FindSlotsInQuestion(List<Member> masters, bool isComplete)
    {
        var claims = new SlotOwners(masters);
        var inQuestion = masters.Aggregate(claims.Contested, (slots, master) => slots.Union(master.Server.MarkedSlots));

        // A pod that does not answer may be the owner. Keys on other nodes would not decide anything then.
        return isComplete ? inQuestion.Union(claims.Claimed.Complement()) : inQuestion;
    }

    /// <summary>The slots of which a master holds keys; null if it does not answer.</summary>
    public async Task<(NodeId Master, SlotSet Held)?> FindHeldSlotsAsync(Member master, SlotSet slots)
    {
        if (!master.Server.HoldsKeys)
        {
            return (master.Id, SlotSet.Empty);
        }

        try
        {
            RedisCommand<long>[] counts = [.. slots.Select(ClusterCommands.CountKeysInSlot)];
            var replies = await Ask(master).ExecuteAsync(counts, CountTimeout, cancellationToken);
            var held = slots.Zip(counts, replies).Where(answer => answer.Second.Read(answer.Third) > 0);
            return (master.Id, SlotSet.Of([.. held.Select(answer => answer.First)]));
        }
        catch (RedisException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether a master holds more keys than these slots do. Null if it does not answer, or is still deleting the
    /// keys of slots that have moved away.
    /// </summary>
    public async Task<bool?> HoldsOtherKeysAsync(Member master, SlotSet slots)
    {
        try
        {
            var keyspace = ServerCommands.Info("keyspace");
            var counts = slots.Select(ClusterCommands.CountKeysInSlot).ToList();
            RedisCommand[] commands = [new("MULTI"), keyspace, ClusterCommands.Info, .. counts, new("EXEC")];
            var all = (await Ask(master).ExecuteAsync(commands, CountTimeout, cancellationToken))[^1];
            return all.IsError || ClusterCommands.Info.Read(all.Items[1])[RunningTrims] is not (null or "0")
                ? null
                : keyspace.Read(all.Items[0]).KeyCount
                    > counts.Select((count, at) => count.Read(all.Items[at + 2])).Sum();
        }
        catch (RedisException)
        {
            return null;
        }
    }

    /// <summary>
    /// Asks nodes that run in none of our pods who they are, without credentials, as they may not be ours. Nodes that
    /// name one of our pods are not asked. They ran in a pod that was replaced, or in one of an
    /// earlier cluster of the same name, whose successor has the node id from its volume.
    /// </summary>
    public async Task<IReadOnlyList<UnknownNode>> AskUnknownNodesAsync(NamespacedName cluster, ServerDoors doors)
    {
        var addresses = new SortedSet<string>(pods.Select(pod => pod.Address).OfType<string>(), StringComparer.Ordinal);
        var unknown =
            from node in _members.SelectMany(member => member.Server.Nodes.Nodes)
            where !_byId.Contains(node.Id)
                && node is { IsInHandshake: false, HasNoAddress: false, Ip.Length: > 0, Port: > 0 }
                && !addresses.Contains(node.Ip)
                && new NodeNames(cluster).PodOf(node) is null
            group doors.OfStranger(node) by node.Id into endpoints
            orderby endpoints.Key
            select AskAsync(endpoints.Key, endpoints.First());
        return await Task.WhenAll(unknown);
    }

    async Task<UnknownNode> AskAsync(NodeId id, RedisEndpoint endpoint)
    {
        var key = $"stranger {id}";
        try
        {
            var replies = await redis.Get(endpoint, key, credentials: null)
                .ExecuteAsync([WhoAreYou, ClusterCommands.MyId], UnknownNodeTimeout, cancellationToken);
            return ClusterCommands.MyId.Read(replies[1]) == id
                && ServerIdentity.TryRead(WhoAreYou.Read(replies[0]), out var identity, out _)
                    ? new UnknownNode(id, endpoint, identity.ClusterUid)
                    : new UnknownNode(id, endpoint, ClusterUid: null);
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            return new UnknownNode(id, endpoint, ClusterUid: null);
        }
        finally
        {
            redis.Forget(key);
        }
    }

    /// <summary>
    /// How many bytes each replica of a silent master lacks of what the master had told the other nodes that it has
    /// (<c>replication-offset</c> in CLUSTER SHARDS). The replica's link does not tell: behind a network cut it may
    /// have stood still for most of a minute while both ends took it for up, and broken only when the master ended.
    /// Replicas that do not answer again, or were told nothing, are left out.
    /// </summary>
    public async Task<IReadOnlyDictionary<NodeId, long>> MeasureMissingBytesAsync()
    {
        var replicas =
            from member in _members
            where member.Server.Myself.MasterId is { } master && !_byId.Contains(master)
            select MeasureAsync(member, member.Server.Myself.MasterId!.Value);
        return ByNode(await Task.WhenAll(replicas));
    }

    async Task<(NodeId Replica, long Bytes)?> MeasureAsync(Member replica, NodeId master)
    {
        try
        {
            var offsets = await Ask(replica).ExecuteAsync(ClusterCommands.Offsets, OffsetsTimeout, cancellationToken);
            var announced = offsets.GetValueOrDefault(master);
            return announced > 0 ? (replica.Id, announced - offsets.GetValueOrDefault(replica.Id)) : null;
        }
        catch (RedisException)
        {
            return null;
        }
    }

    /// <summary>Why the address does not lead to the member; null if it does.</summary>
    public async Task<string?> TryAddressAsync(Member member, string address, TimeSpan timeout)
    {
        var endpoint = member.Reference.Endpoint with { Host = address };
        try
        {
            await using var session = await redis.OpenAsync(endpoint, credentials, timeout, cancellationToken);
            var replies = await session.ExecuteAsync([WhoAreYou], timeout, cancellationToken);
            return WhoAreYou.Read(replies[0]).RunId == member.Server.Info.RunId
                ? null
                : $"another server answers at {endpoint}";
        }
        catch (Exception e) when (e is RedisException or FormatException)
        {
            return e.Message;
        }
    }

    /// <summary>Null if a master does not answer.</summary>
    public async Task<IReadOnlyList<RestoreMark>?> ReadRestoreMarksAsync()
    {
        try
        {
            var marks = await Task.WhenAll(_members.Where(member => member.Server.IsMaster)
                .Select(master => Ask(master).ExecuteAsync(RestoreMark.Read, CountTimeout, cancellationToken)));
            return [.. marks.OfType<RestoreMark>()];
        }
        catch (RedisException)
        {
            return null;
        }
    }

    /// <summary>Null if a master does not answer.</summary>
    /// <param name="asksAll">Whether a master that had no library a moment ago may have the mark now.</param>
    public async Task<IReadOnlyList<NodeId>?> FindHalfMarkedAsync(bool asksAll)
    {
        try
        {
            var masters =
                _members.FindAll(one => one.Server.IsMaster && (asksAll || one.Server.Info.FunctionLibraries > 0));
            var marks = await Task.WhenAll(
                masters.Select(master => Ask(master).ExecuteAsync(HalfMark.Read, CountTimeout, cancellationToken)));
            return [.. masters.Where((_, index) => marks[index]).Select(master => master.Id)];
        }
        catch (RedisException)
        {
            return null;
        }
    }

    /// <summary>With the Job's own login, as the operator may not list clients. The newest pod counts.</summary>
    public async Task<RestoreSignal?> ReadSignalAsync(string run, string? password)
    {
        var owner = _members.Where(one => one.Server.Slots.Contains(0)).MaxBy(one => one.Server.Myself.ConfigEpoch);
        if (password is null || owner?.Server.Users?.Any(user => user.Name == RestoreGrant.User) != true)
        {
            return null;
        }

        try
        {
            await using var session = await redis.OpenAsync(
                owner.Reference.Endpoint, new(RestoreGrant.User, password), CountTimeout, cancellationToken);
            var replies = await session.ExecuteAsync([RestoreSignal.Read], CountTimeout, cancellationToken);
            return RestoreSignal.Read.Read(replies[0]).LastOrDefault(signal => signal.Run == run);
        }
        catch (RedisException)
        {
            return null;
        }
    }

    public async Task<FollowerObservation> AddReportAsync(FollowerObservation follower, string run)
    {
        try
        {
            var owner = _members.Where(member => member.Server.Slots.Contains(FollowKeys.ReportSlot))
                .MaxBy(member => member.Server.Myself.ConfigEpoch);
            var report = owner is null
                ? null
                : await Ask(owner).ExecuteAsync(FollowReport.Read, CountTimeout, cancellationToken);
            return follower with { IsReportRead = owner is not null, Report = report?.Run == run ? report : null };
        }
        catch (RedisException)
        {
            return follower;
        }
    }

    public IRedisNode Ask(Member member) =>
        redis.Get(member.Reference.Endpoint, member.Reference.PodUid, credentials);

    /// <summary>The answers of those that gave one.</summary>
    static SortedDictionary<NodeId, T> ByNode<T>(IEnumerable<(NodeId Id, T Answer)?> answers)
    {
        var byNode = new SortedDictionary<NodeId, T>();
        foreach (var (id, answer) in answers.OfType<(NodeId, T)>())
        {
            byNode[id] = answer;
        }

        return byNode;
    }
}

/// <summary>A node that our servers know, that runs in none of our pods, and what answered at its address.</summary>
/// <param name="Id">Its node id.</param>
/// <param name="Endpoint">Its address, as our servers know it.</param>
/// <param name="ClusterUid">
/// The cluster to which it proved to belong, under this node id; null if it did not answer or proved nothing.
/// </param>
public sealed record UnknownNode(NodeId Id, RedisEndpoint Endpoint, string? ClusterUid);
