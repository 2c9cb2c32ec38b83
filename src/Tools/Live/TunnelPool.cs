using System.Net;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Live;

/// <summary>
/// Connects to pod ports, and pools idle tunnels. A new tunnel crosses the API server, a kubelet and a container
/// runtime, and <c>redis-cli -c</c> reconnects at every redirection.
/// </summary>
sealed class TunnelPool(KubernetesApi kubernetes, string ns) : IDisposable
{
    const int MaxIdle = 128;

    static readonly TimeSpan IdleLifetime = TimeSpan.FromMinutes(2);

    /// <summary>The timeout for a reused tunnel, which a network change may have cut without any error.</summary>
    static readonly TimeSpan ReuseTimeout = TimeSpan.FromSeconds(2);

    readonly List<(string Pod, Tunnel Tunnel, long Since)> _free = [];
    volatile bool _isApiServerOld;

    /// <summary>
    /// Connects to a pod's port, reusing an idle port-forward tunnel if possible. <paramref name="verify"/> tests the
    /// connection, and disposes it and throws if it is dead. If a reused tunnel fails, a new one is opened and tested.
    /// </summary>
    public async Task<Stream> ConnectAsync(
        string pod, int port, Func<Stream, CancellationToken, Task<Stream>> verify, CancellationToken cancellationToken)
    {
        if (TakeFree(pod) is { } free)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(ReuseTimeout);
            try
            {
                return await verify(
                    await free.ConnectAsync(port, tunnel => Keep(pod, tunnel), deadline.Token), deadline.Token);
            }
            catch (Exception error) when (error is IOException or OperationCanceledException)
            {
                // The pod may have been replaced, in which case its other tunnels are dead too.
                free.Dispose();
                Close(kept => kept.Pod == pod);
            }
        }

        return await verify(await ConnectNewAsync(pod, port, cancellationToken), cancellationToken);
    }

    public void Dispose() => Close(_ => true);

    /// <summary>Opens a new tunnel. Before Kubernetes 1.31 each connection needs a WebSocket of its own.</summary>
    public async Task<Stream> ConnectNewAsync(string pod, int port, CancellationToken cancellationToken)
    {
        try
        {
            if (!_isApiServerOld)
            {
                return await new Tunnel(await kubernetes.OpenTunnelAsync(ns, pod, cancellationToken)).ConnectAsync(port, tunnel => Keep(pod, tunnel), cancellationToken);
            }
        }
        catch (KubernetesApiException error) when (error.Code == HttpStatusCode.BadRequest)
        {
        }

        var connection = await kubernetes.ForwardAsync(ns, pod, port, cancellationToken);
        _isApiServerOld = true;
        return connection;
    }

    Tunnel? TakeFree(string pod)
    {
        lock (_free)
        {
            Close(kept => TimeProvider.System.GetElapsedTime(kept.Since) > IdleLifetime);
            var index = _free.FindLastIndex(kept => kept.Pod == pod);
            if (index < 0)
            {
                return null;
            }

            var tunnel = _free[index].Tunnel;
            _free.RemoveAt(index);
            return tunnel;
        }
    }

    void Keep(string pod, Tunnel tunnel)
    {
        lock (_free)
        {
            _free.Add((pod, tunnel, TimeProvider.System.GetTimestamp()));
            if (_free.Count > MaxIdle)
            {
                _free[0].Tunnel.Dispose();
                _free.RemoveAt(0);
            }
        }
    }

    void Close(Predicate<(string Pod, Tunnel Tunnel, long Since)> which)
    {
        lock (_free)
        {
            foreach (var kept in _free.FindAll(which))
            {
                kept.Tunnel.Dispose();
                _free.Remove(kept);
            }
        }
    }
}
