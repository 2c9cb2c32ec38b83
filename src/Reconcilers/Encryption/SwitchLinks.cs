using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Encryption;

/// <summary>
/// Switches the TLS mode of server-to-server links on all servers at once. If one refuses, the others are reverted.
/// </summary>
public sealed record SwitchLinks(IReadOnlyList<MemberReference> Members, LinkEncryption To, LinkEncryption From) : IStep
{
    static readonly RedisCommand<IReadOnlyDictionary<string, string>> GetProtection =
        ServerCommands.ConfigGet(BusProtection.Directive);

    public IReadOnlyList<ServerReference> Servers => [.. Members.Select(member => member.Server)];

    /// <summary>
    /// Whether this TLS switch of the links between servers may be postponed. False once the transition has begun,
    /// because it must finish soon.
    /// </summary>
    public bool CanWait { get; init; }

    /// <summary>The field of the spec that asks for this switch.</summary>
    public required string Field { get; init; }

    public StepLabel Label => new("switch-links", Servers);

    public string Description => $"have the links of {Plural.Of(Servers.Count, "server")} be {To}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Checking the servers also connects to them, so the TLS switch below reaches all within milliseconds.
        var objections = await Task.WhenAll(Servers.Select(server => PrepareAsync(context, server, cancellationToken)));
        if (objections.FirstOrDefault(objection => objection is not null) is { } objection)
        {
            return StepOutcome.Failed($"the links between servers are left as they are: {objection}");
        }

        // The switch interrupts replication, so masters must first stop requiring a replica for writes (their fence).
        // An urgent switch proceeds even if that fails, because mismatched TLS modes may be the cause.
        if (!await context.TryLiftFencesAsync(Servers) && CanWait)
        {
            return StepOutcome.BlockedByFence(this);
        }

        var problems = await SwitchAsync(context, Members, To, cancellationToken);
        if (problems.Find(problem => problem.IsRefusal) is { } refusal)
        {
            await SwitchAsync(
                context, Members.Where(member => member.Server != refusal.Server), From, cancellationToken);
            return StepOutcome.Refused(
                $"{Field}: {refusal.Server} refuses to {Description}: {refusal.Message}; all servers went back",
                "TlsRefused");
        }

        return problems.Count > 0
            ? StepOutcome.Failed(problems[0].Message)
            : StepOutcome.Done("LinksChanged", $"the links of {Plural.Of(Servers.Count, "server")} are {To}");
    }

    public void Project(ProjectedCluster cluster) => cluster.Configure(Servers, To.Directives);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [this.AsConfigure(Field)];

    /// <summary>
    /// Prepares a server for turning TLS on or off on its links to other servers. Returns why it is not ready, or null.
    /// </summary>
    async Task<string?> PrepareAsync(
        StepContext context, ServerReference server, CancellationToken cancellationToken) =>
        await context.VerifyAsync(server, cancellationToken)
        ?? (To == LinkEncryption.Plain ? await AllowPlainBusAsync(context, server, cancellationToken) : null);

    /// <summary>
    /// Turns off the directive with which newer Redis versions refuse a cluster bus without TLS, but only on a server
    /// that reports it as enabled.
    /// </summary>
    static async Task<string?> AllowPlainBusAsync(
        StepContext context, ServerReference server, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await context.ExecuteAsync(server, _ => null, [GetProtection], cancellationToken);
            if (answer.Replies is [var protection] && GetProtection.Read(protection).Values.Contains("yes"))
            {
                var set = ServerCommands.ConfigSet(BusProtection.Directive, BusProtection.Off);
                answer = await context.ExecuteAsync(server, _ => null, [set], cancellationToken);
            }

            return answer.Replies is not [var reply] ? answer.Reason
                : reply.IsError ? $"{server} says {reply.ErrorText}"
                : null;
        }
        catch (RedisException e)
        {
            return e.Message;
        }
    }

    static async Task<List<Problem>> SwitchAsync(
        StepContext context,
        IEnumerable<MemberReference> members,
        LinkEncryption links,
        CancellationToken cancellationToken)
    {
        // Replicas switch first: since Redis 7.2, a replica's own TLS setting decides whether it connects to its
        // master's TLS port or plaintext port.
        var set = ServerCommands.ConfigSet(links.Directives);
        var replicas = await Task.WhenAll(
            members.Where(member => !member.IsMaster).Select(member => SendAsync(member.Server)));
        var masters = await Task.WhenAll(
            members.Where(member => member.IsMaster).Select(member => SendAsync(member.Server)));
        return [.. replicas.Concat(masters).OfType<Problem>()];

        async Task<Problem?> SendAsync(ServerReference server)
        {
            try
            {
                var answer = await context.ExecuteAsync(server, _ => null, [set], cancellationToken);
                return answer.Replies is not [var reply] ? new Problem(server, answer.Reason, IsRefusal: false)
                    : reply.IsError ? new Problem(server, reply.ErrorText, IsRefusal: true)
                    : null;
            }
            catch (RedisException e)
            {
                return new Problem(server, e.Message, IsRefusal: false);
            }
        }
    }

    sealed record Problem(ServerReference Server, string Message, bool IsRefusal);
}
