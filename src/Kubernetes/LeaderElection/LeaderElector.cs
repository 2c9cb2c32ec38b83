using Microsoft.Extensions.Logging;

namespace Slotwise.Kubernetes.LeaderElection;

/// <summary>
/// Elects a leader through a Lease, like client-go's leaderelection. Expiry is measured on this process's monotonic
/// clock, from the last change that it saw. This is not fencing: two processes may briefly both lead. <paramref
/// name="identity"/> must be more than the pod name, because a restarted pod is another process.
/// </summary>
public sealed partial class LeaderElector(IKubernetesApi api, NamespacedName name, string identity, TimeProvider time, Random random, ILogger logger)
{
    /// <summary>How long other candidates wait to take over the lease, after the last renewal that they saw.</summary>
    static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(15);

    /// <summary>How long the leader continues without a renewal. It must stop before another can start.</summary>
    static readonly TimeSpan RenewDeadline = TimeSpan.FromSeconds(10);

    static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(2);

    /// <summary>A timer may fire this much too early.</summary>
    static readonly TimeSpan TimerError = TimeSpan.FromMilliseconds(20);

    static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long a process that waits for the leader lease tolerates an unreachable API server. It then exits, so that
    /// the restart loads changed CAs.
    /// </summary>
    static readonly TimeSpan UnreachableTimeout = TimeSpan.FromMinutes(10);

    V1Lease? _observed;
    long _observedAt;
    volatile bool _isLeader;

    /// <summary>
    /// Acquires the lease and runs <paramref name="lead"/>. On cancellation it holds the lease until that has finished,
    /// and then releases it so that the next leader need not wait.
    /// </summary>
    /// <exception cref="LeadershipLostException">The lease is lost; the work may still be running.</exception>
    public async Task RunAsync(Func<CancellationToken, Task> lead, CancellationToken cancellationToken)
    {
        long renewedAt;
        try
        {
            renewedAt = await AcquireAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return;
        }

        LogLeading(logger, identity, name.Namespace, name.Name);
        _isLeader = true;
        using var leading = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var renewing = new CancellationTokenSource();
        var renewal = RenewAsync(renewedAt, renewing.Token);
        var work = lead(leading.Token);
        await Task.WhenAny(work, renewal);
        _isLeader = false;
        if (!work.IsCompleted)
        {
            leading.Cancel();
            throw new LeadershipLostException(await renewal);
        }

        renewing.Cancel();
        await renewal;
        await ReleaseAsync();
        await work;
    }

    /// <summary>Retries until it acquires the leader lease. Returns the start time of the last attempt.</summary>
    async Task<long> AcquireAsync(CancellationToken cancellationToken)
    {
        var reached = time.GetTimestamp();
        while (true)
        {
            var tried = time.GetTimestamp();
            try
            {
                using var timeout = new CancellationTokenSource(RenewDeadline, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
                if (await TryAcquireOrRenewAsync(either.Token))
                {
                    return tried;
                }

                reached = time.GetTimestamp();
            }
            catch (Exception exception) when (
                IsTransient(exception, cancellationToken) && time.GetElapsedTime(reached) < UnreachableTimeout)
            {
                LogTrouble(logger, name.Namespace, name.Name, exception.Message);
            }

            await Task.Delay(UntilNextTry(), time, cancellationToken);
        }
    }

    /// <summary>
    /// Returns the delay before the next attempt. A standby sees the last renewal at most 3 s late, and retries exactly
    /// when that expires, so it takes over at most 18 s after the leader was lost.
    /// </summary>
    TimeSpan UntilNextTry()
    {
        var pause = RetryPeriod * (1 + (random.NextDouble() / 2));
        var left = UntilFree(_observed?.Spec);
        return left > TimeSpan.Zero && left < pause ? left + TimerError : pause;
    }

    /// <summary>Renews the lease until it is lost, and returns the reason.</summary>
    async Task<string> RenewAsync(long renewedAt, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var left = RenewDeadline - time.GetElapsedTime(renewedAt);
                if (left <= TimeSpan.Zero)
                {
                    return $"lease {name} could not be renewed for {RenewDeadline.TotalSeconds} s";
                }

                await Task.Delay(left < RetryPeriod ? left : RetryPeriod, time, cancellationToken);
                left = RenewDeadline - time.GetElapsedTime(renewedAt);
                using var timeout = new CancellationTokenSource(left > TimeSpan.Zero ? left : TimeSpan.Zero, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
                var tried = time.GetTimestamp(); // Others count from when they see the renewal, which is later.
                if (await TryAcquireOrRenewAsync(either.Token))
                {
                    renewedAt = tried;
                }
                else if (_observed?.Spec?.HolderIdentity is { Length: > 0 } holder && holder != identity)
                {
                    return $"lease {name} is held by {holder}";
                }
            }
            catch (Exception exception) when (IsTransient(exception, cancellationToken))
            {
                LogTrouble(logger, name.Namespace, name.Name, exception.Message);
            }
            catch (OperationCanceledException)
            {
                return "stopped";
            }
        }
    }

    /// <summary>Takes the lease if it is free, ours or expired. A leader does not read it first.</summary>
    async Task<bool> TryAcquireOrRenewAsync(CancellationToken cancellationToken)
    {
        var lease = _isLeader ? _observed : null;
        try
        {
            if (lease is null)
            {
                lease = await ReadAsync(cancellationToken);
                if (lease is null)
                {
                    Observe(await api.CreateAsync(BuildOwnLease(null), cancellationToken));
                    return true;
                }

                Observe(lease);
            }

            if (UntilFree(lease.Spec) > TimeSpan.Zero)
            {
                return false;
            }

            Observe(await api.ReplaceLeaseAsync(BuildOwnLease(lease), cancellationToken));
            return true;
        }
        catch (KubernetesApiException refusal) when (refusal.IsConflict || refusal.IsAlreadyExists || refusal.IsNotFound)
        {
            // Another process was faster, or our own write succeeded but its response was lost.
            Observe(await ReadAsync(cancellationToken));
            return false;
        }
    }

    async Task<V1Lease?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await api.GetAsync<V1Lease>(name.Namespace, name.Name, cancellationToken);
        }
        catch (KubernetesApiException refusal) when (refusal.IsNotFound)
        {
            return null;
        }
    }

    void Observe(V1Lease? lease)
    {
        if (_observed is null || _observed.Spec != lease?.Spec)
        {
            _observedAt = time.GetTimestamp();
        }

        _observed = lease;
    }

    /// <summary>How long until another process's leader lease expires; zero or less if it can be taken now.</summary>
    TimeSpan UntilFree(V1LeaseSpec? spec)
    {
        if (spec is null || string.IsNullOrEmpty(spec.HolderIdentity) || spec.HolderIdentity == identity)
        {
            return TimeSpan.Zero;
        }

        var duration = spec.LeaseDurationSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : LeaseDuration;
        return duration - time.GetElapsedTime(_observedAt);
    }

    V1Lease BuildOwnLease(V1Lease? before)
    {
        var now = time.GetUtcNow();
        var kept = before?.Spec?.HolderIdentity == identity;
        return (before ?? new V1Lease { Metadata = new V1ObjectMeta { Name = name.Name, NamespaceProperty = name.Namespace } }) with
        {
            Spec = new V1LeaseSpec
            {
                HolderIdentity = identity,
                LeaseDurationSeconds = (int)Math.Ceiling(LeaseDuration.TotalSeconds),
                AcquireTime = kept ? before!.Spec!.AcquireTime : now,
                RenewTime = now,
                LeaseTransitions = before is null ? 0 : (before.Spec?.LeaseTransitions ?? 0) + (kept ? 0 : 1),
            },
        };
    }

    /// <summary>Releases the lease. If that fails, the lease expires by itself.</summary>
    async Task ReleaseAsync()
    {
        if (_observed?.Spec is not { } spec || spec.HolderIdentity != identity)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(ReleaseTimeout, time);
        try
        {
            var free = _observed with { Spec = spec with { HolderIdentity = "", LeaseDurationSeconds = 1, RenewTime = time.GetUtcNow() } };
            await api.ReplaceLeaseAsync(free, timeout.Token);
            LogReleased(logger, name.Namespace, name.Name);
        }
        catch (Exception exception) when (IsTransient(exception, CancellationToken.None))
        {
            LogTrouble(logger, name.Namespace, name.Name, exception.Message);
        }
    }

    static bool IsTransient(Exception exception, CancellationToken cancellationToken) =>
        exception is KubernetesApiException or KubernetesUnreachableException
        || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Identity} is the leader with lease {Namespace}/{Name}")]
    static partial void LogLeading(ILogger logger, string identity, string @namespace, string name);

    [LoggerMessage(Level = LogLevel.Information, Message = "Released lease {Namespace}/{Name}")]
    static partial void LogReleased(ILogger logger, string @namespace, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lease {Namespace}/{Name}: {Reason}; will try again")]
    static partial void LogTrouble(ILogger logger, string @namespace, string name, string reason);
}

/// <summary>Another process may be the leader now. This one must stop acting, preferably by exiting.</summary>
public sealed class LeadershipLostException(string message) : Exception(message);
