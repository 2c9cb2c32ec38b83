using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Doctor;

/// <summary>A server's answers: the facts for the checks, and the raw replies for a bundle.</summary>
sealed record ServerAnswers(ServerFacts Facts, string Info, string ClusterInfo, string ClusterNodes);

/// <summary>Runs the doctor's extra queries on the servers, as the operator's user. Reads no keys or values.</summary>
sealed class DoctorQueries(IRedisServers redis, ClusterView view)
{
    /// <summary>The timeout of the doctor's extra queries. It is short, as these servers have just answered.</summary>
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(3);

    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("all");
    static readonly RedisCommand<RedisInfo> Keyspace = ServerCommands.Info("keyspace");
    static readonly RedisCommand<IReadOnlyDictionary<string, string>> Config = ServerCommands.ConfigGet("*");

    /// <summary>Returns the answers by pod name, omitting unresponsive servers.</summary>
    public Task<IReadOnlyDictionary<string, ServerAnswers>> QueryAllAsync(CancellationToken cancellationToken) =>
        QueryEachAsync(
            view.Members,
            async (member, server) =>
            {
                var foreign = await CountForeignKeysAsync(member, server, cancellationToken);
                var replies = await server.ExecuteAsync(
                    [Info, Config, ClusterCommands.Info, ClusterCommands.Nodes, ServerCommands.AclList],
                    ReplyTimeout,
                    cancellationToken);
                var facts = ReadFacts(Info.Read(replies[0]), replies[1], replies[4]) with { ForeignKeys = foreign };
                return new ServerAnswers(
                    facts, replies[0].AsText() ?? "", replies[2].AsText() ?? "", replies[3].AsText() ?? "");
            },
            cancellationToken);

    /// <summary>Reads only the servers' settings and ACL users, to warn of manual changes in a plan.</summary>
    public Task<IReadOnlyDictionary<string, ServerFacts>> QuerySettingsAsync(CancellationToken token) => QueryEachAsync(
        view.Members,
        async (member, server) =>
        {
            var replies = await server.ExecuteAsync([Config, ServerCommands.AclList], ReplyTimeout, token);
            return ReadFacts(member.Server.Info, replies[0], replies[1]);
        },
        token);

    /// <summary>Reads each server's INFO again, so that the doctor can compute rates from the two readings.</summary>
    public Task<IReadOnlyDictionary<string, ServerAnswers>> QueryAgainAsync(
        IReadOnlyDictionary<string, ServerAnswers> before, CancellationToken cancellationToken) =>
        QueryEachAsync(
            view.Members.Where(member => before.ContainsKey(member.Pod.Name)),
            async (member, server) =>
            {
                var first = before[member.Pod.Name];
                return first with
                {
                    Facts = first.Facts with
                    {
                        Earlier = first.Facts.Info,
                        Info = await server.ExecuteAsync(Info, ReplyTimeout, cancellationToken),
                    },
                };
            },
            cancellationToken);

    static ServerFacts ReadFacts(RedisInfo info, RespValue config, RespValue users) => new(info)
    {
        Config = Config.Read(config),
        Users = users.IsError ? null : [.. ServerCommands.AclList.Read(users).Select(AclUser.Parse).OfType<AclUser>()],
    };

    /// <summary>
    /// Counts a master's keys in slots that it does not own. Counts its own slots first, which are fewer, and the
    /// others only if it has more keys than those hold.
    /// </summary>
    static async Task<SortedDictionary<int, long>> CountForeignKeysAsync(
        Member member, IRedisServer server, CancellationToken cancellationToken)
    {
        if (member.Server is not { IsMaster: true, HoldsKeys: true, Slots.IsFull: false })
        {
            return [];
        }

        var (own, total) = await CountAsync(member.Server.Slots);
        return total > own.Values.Sum() ? (await CountAsync(member.Server.Slots.Complement())).BySlot : [];

        // Counts keys by slot, and in total. Clients keep writing, so the total is the lower of two readings.
        async Task<(SortedDictionary<int, long> BySlot, long Total)> CountAsync(SlotSet slots)
        {
            var replies = await server.ExecuteAsync(
                [Keyspace, .. slots.Select(ClusterCommands.CountKeysInSlot), Keyspace],
                ReplyTimeout,
                cancellationToken);
            var counts = slots.Select((slot, index) => (Slot: slot, Keys: ClusterCommands.CountKeysInSlot(slot).Read(replies[index + 1])));
            return (new(counts.Where(count => count.Keys > 0).ToDictionary()), Math.Min(Total(replies[0]), Total(replies[^1])));
        }

        static long Total(RespValue keyspace) => Keyspace.Read(keyspace).KeyCount;
    }

    async Task<IReadOnlyDictionary<string, T>> QueryEachAsync<T>(
        IEnumerable<Member> members, Func<Member, IRedisServer, Task<T>> query, CancellationToken cancellationToken)
    {
        var login = Credentials.ForOperator(view.Observation.CredentialsSecret);
        var answers = new SortedDictionary<string, T>(StringComparer.Ordinal);
        await Parallel.ForEachAsync(members, new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancellationToken }, async (member, _) =>
        {
            try
            {
                var answer = await query(member, redis.Get(member.Reference.Endpoint, member.Pod.Uid, login));
                lock (answers)
                {
                    answers[member.Pod.Name] = answer;
                }
            }
            catch (Exception error) when (error is RedisException or FormatException)
            {
                // Skip this server. The doctor's output lists it as not checked.
            }
        });
        return answers;
    }
}
