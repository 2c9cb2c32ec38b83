using System.Net;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Ends a pod, so that its StatefulSet makes another one from its present template. Right before, the server is asked
/// for its role: a replica that has become a master is left alone (law 2).
/// </summary>
/// <param name="Namespace">The namespace of the pod.</param>
/// <param name="Name">The pod.</param>
/// <param name="Uid">Its uid: a successor of the same name is left alone.</param>
/// <param name="ResourceVersion">
/// The observed version of a pod whose server did not run: if the pod has changed since, it may run now. Null where the
/// server is asked.
/// </param>
/// <param name="Server">Its server; null where none runs.</param>
/// <param name="Reason">Why, for people.</param>
public sealed record ReplacePod(
    string Namespace,
    string Name,
    string Uid,
    string? ResourceVersion,
    NodeReference? Server,
    string Reason) : IStep
{
    /// <summary>A budget forgets an eviction after two minutes, and may then allow another one.</summary>
    static readonly TimeSpan ChargeLasts = TimeSpan.FromSeconds(60);

    /// <summary>
    /// The disruption budget that has to allow it; null for none. A pod that works has one: a drain that evicts
    /// the master at the same moment would end both, and without volumes all keys would be lost. A pod that does not
    /// work is no loss, and must not wait until others work.
    /// </summary>
    public string? Budget { get; init; }

    /// <summary>The pod that takes its place. The pod stays if the API server would refuse that one.</summary>
    public NewPods? Successor { get; init; }

    /// <summary>The claim that is deleted with the pod; null if its successor takes the volume over.</summary>
    public V1ObjectMeta? Claim { get; init; }

    /// <summary>What has the keys of <see cref="Claim"/>; null only for a claim that holds none.</summary>
    public OtherCopy? Copy { get; init; }

    /// <summary>Whether the pod's host is lost, and would never confirm its end.</summary>
    public bool IsForced { get; init; }

    public IReadOnlyList<ServerReference> Servers => Server is null ? [] : [Server.Server];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("replace-pod", Name);

    public string Description => $"replace {Name}{WithClaim}: {Reason}";

    string WithClaim => Claim is null ? "" : " with its volume";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (Successor is not null && await Successor.RefuseAsync(context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.FenceStands(this);
        }

        if (Server is not null
            && await context.CheckAsync(Server.Server, [], (nodes, _) => WhyNot(nodes), cancellationToken) is { } doubt)
        {
            return StepOutcome.Skipped(doubt);
        }

        try
        {
            if (await DoubtVolumeAsync(context, cancellationToken) is { } change)
            {
                return StepOutcome.Skipped(change);
            }

            await EndAsync(context, cancellationToken);
            return StepOutcome.Done("PodReplaced", $"{Name} is replaced{WithClaim}: {Reason}");
        }
        catch (KubernetesApiException e) when (e.Code == HttpStatusCode.TooManyRequests)
        {
            var causes = string.Join("; ", e.Status.Details?.Causes?.Select(cause => cause.Message) ?? []);
            return StepOutcome.Failed($"{Name} is not replaced yet ({Reason}): {e.Message} {causes}");
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            return StepOutcome.Skipped($"{Name} changed meanwhile");
        }
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Name, node =>
    {
        cluster.End(node);
        if (Claim is not null)
        {
            cluster.Objects.Delete<V1PersistentVolumeClaim>(Claim.Name!);
        }

        if (!node.Slots.IsEmpty)
        {
            // A master without a replica comes back from its volume, with its slots.
            cluster.RunStatefulSets(pace: null);
            node.HandOverTo(cluster.Find(Name)!);
        }
    });

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
    [
        new(this, ActionKind.ReplacePod, $"replace pod {Name}{WithClaim}", Reason)
        {
            Pods = [Name],
            Target = Claim is null ? null : ProjectedObjects.KeyOf<V1PersistentVolumeClaim>(Claim.Name!),
        },
    ];

    /// <summary>The cache of pods may be behind that of claims, so the claim may be the successor's.</summary>
    async Task<string?> DoubtVolumeAsync(StepContext context, CancellationToken token) =>
        Claim is not null && (await context.Kubernetes.GetAsync<V1Pod>(Namespace, Name, token)).Metadata.Uid != Uid
            ? $"{Name} is replaced already"
            : await (Copy?.DoubtAsync(context, token) ?? Task.FromResult<string?>(null));

    /// <summary>
    /// A claim cannot be undeleted, so the budget decides first. Any other pod may be gone at once, and its successor
    /// must not find the old claim.
    /// </summary>
    async Task EndAsync(StepContext context, CancellationToken token)
    {
        var options = new DeleteOptions
        {
            PreconditionUid = Uid,
            PreconditionResourceVersion = Claim is null ? ResourceVersion : null,
            GracePeriodSeconds = IsForced ? 0 : null,
        };
        var isEvicted = Budget is not null && await TryEvictAsync(context, options, token);
        if (Claim is not null)
        {
            var observed = new DeleteOptions
            {
                PreconditionUid = Claim.Uid,
                PreconditionResourceVersion = Copy is null ? Claim.ResourceVersion : null,
            };
            await context.Kubernetes.DeleteAsync<V1PersistentVolumeClaim>(Namespace, Claim.Name!, observed, token);
        }

        if (!isEvicted)
        {
            await context.Kubernetes.DeleteAsync<V1Pod>(Namespace, Name, options, token);
        }
    }

    /// <summary>Why the pod may not end, by what its server says now; null where it may.</summary>
    string? WhyNot(ClusterNodesTable nodes)
    {
        if (nodes.Myself is not { } myself)
        {
            return $"{Name} does not list itself";
        }

        if (myself.Id != Server!.Id)
        {
            return $"{Name} is another server by now";
        }

        if (!myself.IsMaster)
        {
            return null;
        }

        if (!Server.IsMaster || (Claim is not null && !myself.Slots.IsEmpty))
        {
            return $"{Name} is a master by now";
        }

        return !myself.Slots.IsEmpty && nodes.Nodes.Any(node => node.MasterId == Server.Id && !node.HasFailed)
            ? $"{Name} has a replica by now, which takes over first"
            : null;
    }

    /// <returns>
    /// False for a pod that may end and that Kubernetes will not evict: it has two budgets, or is charged already.
    /// </returns>
    async Task<bool> TryEvictAsync(StepContext context, DeleteOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await context.Kubernetes.EvictAsync(Namespace, Name, options, cancellationToken);
            return true;
        }
        catch (KubernetesApiException e)
            when (e.Message.Contains("more than one PodDisruptionBudget", StringComparison.Ordinal))
        {
            return false;
        }
        catch (KubernetesApiException e) when (e.Code == HttpStatusCode.TooManyRequests)
        {
            if (await IsChargedAsync(context, cancellationToken))
            {
                return false;
            }

            throw;
        }
    }

    /// <summary>
    /// An eviction first charges the budget, and then deletes the pod. If the operator dies in between, the budget
    /// counts the pod as gone, and refuses the next eviction of that same pod.
    /// </summary>
    async Task<bool> IsChargedAsync(StepContext context, CancellationToken cancellationToken)
    {
        var budget = await LiveObjects.FindAsync<V1PodDisruptionBudget>(
            context.Kubernetes, new() { NamespaceProperty = Namespace, Name = Budget }, cancellationToken);
        return budget?.Status is { DisruptedPods: { } charged } status
            && status.CurrentHealthy >= status.DesiredHealthy
            && charged.TryGetValue(Name, out var since)
            && context.Time.GetUtcNow() - since < ChargeLasts;
    }
}
