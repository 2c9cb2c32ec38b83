using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Refuses client limits that a server's clients already exceed. A canary test cannot show that harm, because a replica
/// has few clients. So a new limit is compared with what each server uses now.
/// </summary>
public static class ClientLimits
{
    /// <summary>Returns a refusal if a server already exceeds the new limit; otherwise null.</summary>
    /// <param name="lacking">The servers that would get the value.</param>
    public static Refusal? Refuse(string name, string value, IEnumerable<Member> lacking) => (
        from member in lacking
        let problem = FindProblem(name, value, member)
        where problem is not null
        select new Refusal("BadConfig", $"spec.config.{name} is {ConfigSyntax.Write(name, value)}: {problem}"))
        .FirstOrDefault();

    static string? FindProblem(string name, string value, Member member)
    {
        var info = member.Server.Info;
        var present = member.Server.Config.GetValueOrDefault(name);
        return name switch
        {
            "maxclients" when DirectiveValues.ParseBytes(value) is > 0 and var limit
                && limit < info.MaxClients
                && limit < info.Connections + FatalDirectives.ReservedConnections =>
                $"{member} has about as many connections or more, and would refuse new clients, its replicas and its "
                + "probes: raise it, or close connections first",
            MemoryDefaults.ClientsDirective when BytesOf(value, info) is > 0 and var limit
                && !(BytesOf(present ?? "0", info) is > 0 and var before && before <= limit)
                && limit < info.ClientMemory =>
                $"the clients of {member} use more memory, and would be disconnected: raise it, or write 0",
            _ => null,
        };
    }

    /// <summary>Converts a size, or a percentage of <c>maxmemory</c>, to bytes.</summary>
    static long? BytesOf(string value, RedisInfo info) =>
        value.EndsWith('%')
            ? info.MaxMemory / 100 * DirectiveValues.ParseBytes(value[..^1])
            : DirectiveValues.ParseBytes(value);
}
