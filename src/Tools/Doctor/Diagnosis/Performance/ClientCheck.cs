using Slotwise.Redis.SlotMoves;
using static Slotwise.Tools.Doctor.Diagnosis.Examination;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that clients send commands to the right server and can reach every key.</summary>
static class ClientCheck
{
    const string Name = "clients";

    /// <summary>The fewest redirects that are reported. A few are normal after a failover or slot move.</summary>
    const int MinRedirects = 10;
    const int MinRedirectPercent = 5;
    const int ManyClientsPercent = 90;

    /// <summary>
    /// The INFO counter of CLUSTER COUNTKEYSINSLOT. The doctor itself sends thousands of these commands, so they are
    /// subtracted from the client traffic.
    /// </summary>
    const string OwnCommandStat = "cmdstat_cluster|countkeysinslot";

    static readonly (string Code, string Meaning, string Remedy)[] Errors =
    [
        (
            "MOVED",
            "commands reach a server that is not the master of their slot",
            "use a client in cluster mode, and have it refresh its map of slots on MOVED"),
        (
            "READONLY",
            "writes reach a replica",
            "send writes, and scripts that write, to masters; have the client refresh its map of slots"),
        (
            "CROSSSLOT",
            "commands name keys of several slots",
            "give keys that are used together one hash tag, such as {user1}:cart, or send a command for each key"),
    ];

    public static IEnumerable<Finding> Find(Examination exam) =>
        [.. FindStrayKeys(exam), .. FindErrors(exam), .. FindNearMaxClients(exam)];

    /// <summary>
    /// Finds keys in slots of other masters. Skips open or ownerless slots, which the operator fixes.
    /// </summary>
    static IEnumerable<Finding> FindStrayKeys(Examination exam) =>
        from server in exam.Servers
        where !exam.IsChanging && !exam.View.Members.Any(member => member.Server.Jobs.Any(IsRunning))
        let open = server.Member.Server.OpenSlots
        let stray = server.Facts.ForeignKeys
            .Where(keys => !open.Contains(keys.Key) && exam.View.Owners.OwnerOf(keys.Key) is not null)
            .ToList()
        where stray.Count > 0
        let slot = stray[0].Key
        let owner = exam.View.Owners.OwnerOf(slot)!
        select new Finding(
            Urgency.Critical,
            Name,
            $"{server.Member} holds keys that clients cannot reach, as other masters own their slots: "
            + Names(stray.Select(keys => $"{keys.Value} in slot {keys.Key}")),
            $"on {server.Member}, CLUSTER GETKEYSINSLOT {slot} 100 lists them. They may be stale copies of keys "
            + $"that clients have changed or deleted since. If they are not, CLUSTER SETSLOT {slot} IMPORTING "
            + $"{owner.Id} has the operator move the whole slot there, and clients see them again");

    static bool IsRunning(SlotMoveJob job) => job.State == SlotMoveJobState.InProgress;

    static IEnumerable<Finding> FindErrors(Examination exam)
    {
        foreach (var (code, meaning, remedy) in Errors)
        {
            var field = $"errorstat_{code}";
            var isExpected = code == "MOVED" && exam.IsChanging;
            if (Count((facts, name) => facts.Increase(name)) is [_, ..] now && !isExpected)
            {
                yield return new(Urgency.Warning, Name, $"{meaning} right now: {Describe(now)}", remedy);
            }
            else if (Count((facts, name) => facts.Number(name)) is [_, ..] ever)
            {
                var problem = $"at times since the servers started, {meaning}: {Describe(ever)}";
                yield return new(Urgency.Note, Name, problem, $"if the number grows, {remedy}");
            }

            List<(Member Member, long Errors)> Count(Func<ServerFacts, string, long> read) =>
            [
                .. from server in exam.Servers
                   let errors = read(server.Facts, field)
                   let all = errors + read(server.Facts, "total_commands_processed")
                       - read(server.Facts, OwnCommandStat)
                   where code == "MOVED"
                       ? errors >= MinRedirects && errors * 100 >= all * MinRedirectPercent
                       : errors > 0
                   select (server.Member, errors),
            ];

            string Describe(List<(Member Member, long Errors)> counts) =>
                $"{counts.Sum(count => count.Errors)} {code} "
        + $"{Plural.Word(counts.Sum(count => count.Errors), "error")} on {Names(counts.Select(count => count.Member))}";
        }
    }

    static IEnumerable<Finding> FindNearMaxClients(Examination exam) =>
        from server in exam.Servers
        let max = server.Facts.Number("maxclients")
        let used = server.Facts.Number("connected_clients") + server.Facts.Number("cluster_connections")
        let isRefusing = server.Facts.Increase("rejected_connections") > 0
        where isRefusing || (max > 0 && used * 100 >= max * ManyClientsPercent)
        select new Finding(
            isRefusing ? Urgency.Critical : Urgency.Warning,
            Name,
            $"{server.Member} has {used} of at most {max} connections" + (isRefusing ? ", and refuses more" : ""),
            "find the client that does not close its connections, or raise spec.config.maxclients")
        {
            Command = $"slotwise top {exam.Target}",
        };
}
