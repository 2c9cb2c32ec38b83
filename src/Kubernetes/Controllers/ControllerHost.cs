using Slotwise.Kubernetes.Cache;
using Slotwise.Kubernetes.LeaderElection;

namespace Slotwise.Kubernetes.Controllers;

/// <summary>
/// Runs the informers all the time, so that a new leader has warm caches. The work runs only while this process is the
/// leader, or always without an elector. On shutdown the work stops first, as its last reconciles read the caches.
/// </summary>
public sealed class ControllerHost(IReadOnlyList<IInformer> informers, Func<CancellationToken, Task> work, LeaderElector? elector)
{
    /// <exception cref="LeadershipLostException">Another process may be the leader, so this one must exit.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stopInformers = new CancellationTokenSource();
        var caches = informers.Select(informer => informer.RunAsync(stopInformers.Token)).ToList();
        var working = elector is null ? work(cancellationToken) : elector.RunAsync(work, cancellationToken);
        var first = await Task.WhenAny([working, .. caches]);
        if (first != working)
        {
            await first; // An informer stops only because of a bug. Exit rather than work on a stale cache.
        }

        try
        {
            await working;
        }
        finally
        {
            stopInformers.Cancel();
        }

        await Task.WhenAll(caches);
    }
}
