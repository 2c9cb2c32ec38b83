namespace Slotwise.Tools.PortForward;

/// <summary>
/// Connects clients of the main forwarded port to any server that answers. Pod readiness is not enough, as pods stay
/// Ready for a while after a node is lost.
/// </summary>
sealed class AnyServerDialer(NamespacedName cluster, PodWatcher pods, PodDialer dialer)
{
    const int MaxAttempts = 8;

    /// <summary>How long a connection attempt to one pod may take before the next pod is tried in parallel.</summary>
    static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);

    // The pod that answered last. It is tried first, as it most likely has an idle port-forward tunnel to reuse.
    volatile string? _lastToAnswer;

    /// <exception cref="PodUnreachableException">No server answers.</exception>
    /// <exception cref="UserErrorException">A permission is missing, or TLS fails with every pod.</exception>
    public async Task<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        var untried = new Queue<string>(pods.MostReadyFirst(_lastToAnswer).Take(MaxAttempts));
        var tries = new List<Task<Stream>>();
        Exception failure = new PodUnreachableException(
            $"no pod of {cluster.Name} runs: "
            + $"if that lasts, see slotwise status {cluster.Name} -n {cluster.Namespace}");
        try
        {
            while (untried.Count + tries.Count > 0)
            {
                if (untried.TryDequeue(out var pod))
                {
                    tries.Add(ConnectAsync(pod, cancellationToken));
                }

                await Task.WhenAny([.. tries, Task.Delay(HeadStart, cancellationToken)]);
                cancellationToken.ThrowIfCancellationRequested();
                if (tries.Find(one => one.IsCompleted) is { } ended)
                {
                    tries.Remove(ended);
                    try
                    {
                        return await ended;
                    }
                    catch (Exception error) when (error is PodUnreachableException or UserErrorException)
                    {
                        // TLS may work with the next pod, as during a CA rotation. If none works, report the TLS error.
                        failure = error is PodUnreachableException && failure is not PodUnreachableException
                            ? failure
                            : error;
                    }
                }
            }

            throw failure;
        }
        finally
        {
            tries.ForEach(late => _ = CloseAsync(late));
        }
    }

    static async Task CloseAsync(Task<Stream> late)
    {
        await ((Task)late).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (late.IsCompletedSuccessfully)
        {
            await (await late).DisposeAsync();
        }
    }

    async Task<Stream> ConnectAsync(string pod, CancellationToken cancellationToken)
    {
        var server = await dialer.DialAsync(pod, cancellationToken);
        _lastToAnswer = pod;
        return server;
    }
}
