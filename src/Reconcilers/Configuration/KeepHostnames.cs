using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Lettuce finds a replaced pod only by its hostname, and StackExchange.Redis only without one. An upgrade must not
/// break an application that works, so a cluster that Lettuce uses keeps its hostnames until spec.announce is set.
/// </summary>
public static class KeepHostnames
{
    /// <summary>A client is connected to nearly every master, and a list of clients may have megabytes.</summary>
    const int MastersAsked = 3;

    /// <summary>Whether a client needed the hostnames of an earlier release.</summary>
    public static readonly Annotation<bool?> AreNeeded = new(
        "slotwise.dev/hostnames",
        Carrier.ConfigMap,
        Lasts.WithObject,
        new(text => text == "yes", areNeeded => areNeeded == true ? "yes" : "no"));

    /// <summary>Servers of the first release do not let the operator ask. Their successors do.</summary>
    public static RuleResult Plan(ClusterView view) =>
        AreEnding(view) && NoteOf(view) is null && view.ConfigMap is { } map && ScriptState.Of(view).KnowServices
            ? RuleResult.Of([new LookForLettuce(
                [.. view.Masters.Take(MastersAsked).Select(master => master.Reference)], ObjectReference.Of(map))])
            : RuleResult.Nothing;

    /// <summary>Whether masters have hostnames and new pods will not, although the user has chosen nothing.</summary>
    public static bool AreEnding(ClusterView view) =>
        view.Spec is { Announce: null, Tls: null }
        && view.Masters.Any() && view.Masters.All(master => master.Server.Myself.Hostname.Length > 0)
        && !ConfigState.Of(view).KeepsHostnames;

    public static bool AreKept(ClusterView view) => view.Spec is { Announce: null, Tls: null } && NoteOf(view) == true;

    static bool? NoteOf(ClusterView view) => AreNeeded.Read(view.ConfigMap);
}

/// <summary>Notes on the ConfigMap whether Lettuce is connected to one of the masters.</summary>
public sealed record LookForLettuce(IReadOnlyList<ServerReference> Masters, ObjectReference Map) : IStep
{
    public static readonly RedisCommand Clients = new("CLIENT", "LIST", "TYPE", "normal");

    public IReadOnlyList<ServerReference> Servers => [];

    public StepLabel Label => new("detect-lettuce", Masters);

    public string Description => "find out whether a client needs hostnames";

    /// <summary>
    /// Redis 7.0 names no libraries. There Lettuce is one of those that speak RESP3, and that guess does not count
    /// against StackExchange.Redis, which names its connections.
    /// </summary>
    public static bool IsAmong(ReadOnlySpan<byte> clients)
    {
        var mayGuess = clients.IndexOf(" lib-name="u8) < 0 && clients.IndexOf("SE.Redis"u8) < 0;
        var sign = mayGuess ? " resp=3"u8 : " lib-name=Lettuce"u8;
        foreach (var line in clients.Split((byte)'\n'))
        {
            if (clients[line].IndexOf(sign) >= 0 && clients[line].IndexOf(" user=slotwise-"u8) < 0)
            {
                return true;
            }
        }

        return false;
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var isFound = false;
        foreach (var master in Masters)
        {
            if (await context.AskWithBorrowedRightAsync(master, Clients, cancellationToken) is not { } reply)
            {
                return StepOutcome.Skipped($"{master} was replaced");
            }

            // A server that will never tell keeps what it has.
            isFound |= reply.ErrorCode is "ERR" or "NOPERM" || IsAmong(reply.ThrowIfError().AsMemory().Span);
        }

        await Map.NoteAsync<V1ConfigMap>(context.Kubernetes, KeepHostnames.AreNeeded.To(isFound), cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Note<V1ConfigMap>(Map.Name, KeepHostnames.AreNeeded.To(false));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];
}
