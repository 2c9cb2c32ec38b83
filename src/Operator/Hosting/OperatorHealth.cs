using Slotwise.Kubernetes.Cache;

namespace Slotwise.Operator.Hosting;

/// <summary>Holds the state that the liveness and readiness checks report.</summary>
sealed class OperatorHealth
{
    volatile string? _notReady = "starting";
    volatile Func<string?>? _findFault;

    /// <summary>Sets the reason why the process is not ready, or clears it with null.</summary>
    public void SetNotReady(string? what) => _notReady = what;

    /// <summary>
    /// Marks the operator as started. From now on it is ready once the informers have synced, and live while
    /// <paramref name="findFault"/> returns null.
    /// </summary>
    public void SetRunning(IReadOnlyList<IInformer> informers, Func<string?> findFault)
    {
        Informers = informers;
        _findFault = findFault;
        _notReady = null;
    }

    IReadOnlyList<IInformer> Informers { get; set; } = [];

    /// <summary>The reason to restart the process, or null.</summary>
    public string? Fault => _findFault?.Invoke();

    /// <summary>
    /// The reason why the process is not ready, or null. A synced cache stays ready while the API server is
    /// unreachable, because a restart would not help.
    /// </summary>
    public string? NotReadyReason =>
        _notReady ?? (Informers.FirstOrDefault(informer => !informer.HasSynced) is { } unsynced
            ? $"the cache of {unsynced.Name} has not synced yet{(unsynced.LastError is { } error ? $": {error}" : "")}"
            : null);
}
