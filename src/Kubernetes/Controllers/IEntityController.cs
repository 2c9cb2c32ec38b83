namespace Slotwise.Kubernetes.Controllers;

/// <summary>Reconciles resources of one kind. The names follow KubeOps, which C# operator developers know.</summary>
public interface IEntityController<T>
    where T : class, IKubernetesObject<T>
{
    /// <summary>
    /// Reconciles one resource from its current state, without knowing the triggering event. After an exception, the
    /// resource is retried with backoff.
    /// </summary>
    Task<ReconcileResult> ReconcileAsync(NamespacedName key, CancellationToken cancellationToken);
}

/// <summary>When to requeue the resource even if nothing changes; null for never.</summary>
public readonly record struct ReconcileResult(TimeSpan? RequeueAfter);

public sealed record ControllerOptions
{
    public int Workers { get; init; } = 4;

    /// <summary>Changes within this time share one reconcile. A starting pod is updated five times.</summary>
    public TimeSpan Debounce { get; init; }

    /// <summary>The timeout of one reconcile; null for none.</summary>
    public TimeSpan? ReconcileTimeout { get; init; }
}
