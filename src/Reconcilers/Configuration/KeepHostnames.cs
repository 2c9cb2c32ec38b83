using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Keeps announcing hostnames after an operator upgrade if Lettuce uses the cluster, until <c>spec.announce</c> is set.
/// Lettuce finds a replaced pod only by its hostname, and StackExchange.Redis only without one.
/// </summary>
public static class KeepHostnames
{
    /// <summary>
    /// How many masters get CLIENT LIST. Clients connect to nearly all, and a reply can be megabytes.
    /// </summary>
    const int MaxMastersQueried = 3;

    /// <summary>
    /// The annotation that records whether a client (Lettuce) needs servers to keep announcing hostnames, as they did
    /// under an earlier operator release.
    /// </summary>
    public static readonly Annotation<bool?> AreNeeded = new(
        "slotwise.dev/hostnames",
        StoredOn.ConfigMap,
        Lasts.WithObject,
        new(text => text == "yes", areNeeded => areNeeded == true ? "yes" : "no"));

    /// <summary>
    /// Checks once whether Lettuce clients are connected. It waits until no pod of the operator's first release is
    /// left, because those deny CLIENT LIST.
    /// </summary>
    public static RuleResult Plan(ClusterView view) =>
        AreBeingDropped(view) && ReadAnnotation(view) is null
        && view.ConfigMap is { } map && ScriptState.Of(view).SupportsServices
            ? RuleResult.Of([new DetectLettuce(
                [.. view.Masters.Take(MaxMastersQueried).Select(master => master.Reference)], ObjectReference.Of(map))])
            : RuleResult.Nothing;

    /// <summary>Whether masters announce hostnames but new pods will not, with <c>spec.announce</c> unset.</summary>
    public static bool AreBeingDropped(ClusterView view) =>
        view.Spec is { Announce: null, Tls: null }
        && view.Masters.Count > 0 && view.Masters.All(master => master.Server.Myself.Hostname.Length > 0)
        && !ConfigState.Of(view).KeepsHostnames;

    public static bool AreKept(ClusterView view) =>
        view.Spec is { Announce: null, Tls: null } && ReadAnnotation(view) == true;

    static bool? ReadAnnotation(ClusterView view) => AreNeeded.Read(view.ConfigMap);
}

/// <summary>Records on the ConfigMap whether a Lettuce client is connected to one of the masters.</summary>
public sealed record DetectLettuce(IReadOnlyList<ServerReference> Masters, ObjectReference Map) : IStep
{
    public static readonly RedisCommand Clients = new("CLIENT", "LIST", "TYPE", "normal");

    public IReadOnlyList<ServerReference> Servers => [];

    public StepLabel Label => new("detect-lettuce", Masters);

    public string Description => "find out whether a client needs hostnames";

    /// <summary>
    /// Whether a CLIENT LIST reply includes a Lettuce client. Redis 7.0 reports no <c>lib-name</c>, so there any RESP3
    /// client counts, unless StackExchange.Redis, which names its connections, is also present.
    /// </summary>
    public static bool HasLettuce(ReadOnlySpan<byte> clients)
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
            if (await context.QueryWithPermissionAsync(master, Clients, cancellationToken) is not { } reply)
            {
                return StepOutcome.Skipped($"{master} was replaced");
            }

            // If a server will never allow CLIENT LIST, assume Lettuce and keep the hostnames.
            isFound |= reply.ErrorCode is "ERR" or "NOPERM" || HasLettuce(reply.ThrowIfError().AsMemory().Span);
        }

        await Map.AnnotateAsync<V1ConfigMap>(
            context.Kubernetes, KeepHostnames.AreNeeded.To(isFound), cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Annotate<V1ConfigMap>(Map.Name, KeepHostnames.AreNeeded.To(false));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];
}
