using Polly;
using Polly.Retry;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Tools.Backups;

namespace Slotwise.Tools.Restores;

/// <summary>Creates a RedisRestore, approves it, and shows its progress. The operator does the work.</summary>
sealed class RedisRestoreRun(IKubernetesApi api, TextWriter progress, TimeProvider time)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(0.5);
    static readonly TimeSpan ReactionTimeout = TimeSpan.FromMinutes(1);
    static readonly TimeSpan CompletionTimeout = TimeSpan.FromDays(1);
    static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(1);
    static readonly TimeSpan WithdrawTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Whether the user gave <c>--yes</c>, agreeing before seeing how many keys would change.</summary>
    public bool IsApproved { get; init; }

    /// <summary>The input for the confirmation prompt, or null without a terminal.</summary>
    public TextReader? Input { get; init; }

    public KeyWarningLog? Keys { get; init; }

    /// <returns>The status of a completed RedisRestore.</returns>
    public async Task<RedisRestoreStatus> RunAsync(RedisRestore wanted, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var restore = await CreateAsync(wanted);
        if (wanted.Spec.Except is not null && restore.Spec.Except is null)
        {
            throw new UserErrorException(
                "Kubernetes does not know spec.except: upgrade the operator and its CRDs. "
                + await WithdrawAsync(restore));
        }

        var isDryRun = restore.Spec.DryRun == true;
        if (!isDryRun)
        {
            var when = restore.Spec.Mode == RestoreMode.Exact ? "Once approved, it" : "Once begun, it";
            progress.WriteLine(
                $"Created RedisRestore {restore.Metadata.Name}. {when} continues if this command exits.");
        }

        try
        {
            return await FollowAsync(restore, token);
        }
        catch (OperationCanceledException) when (!isDryRun)
        {
            progress.WriteLine(CommandHints.AddContext($"Interrupted: {await WithdrawAsync(restore)}"));
            throw;
        }
        finally
        {
            if (isDryRun)
            {
                await WithdrawAsync(restore);
            }
        }
    }

    static string MayContinueNotice(RedisRestore restore) =>
        $"RedisRestore {restore.Metadata.Name} may go on: "
        + $"see kubectl describe redisrestore.redis.slotwise.dev {restore.Metadata.Name} "
        + $"-n {restore.Metadata.NamespaceProperty}";

    /// <summary>Creates the RedisRestore. Ctrl-C does not cancel a write, as its outcome would be unknown.</summary>
    async Task<RedisRestore> CreateAsync(RedisRestore wanted)
    {
        try
        {
            return await api.CreateAsync(wanted, CancellationToken.None);
        }
        catch (KubernetesApiException error) when (error.IsNotFound)
        {
            throw new UserErrorException("Kubernetes knows no RedisRestore: upgrade the operator and its CRDs", error);
        }
        catch (KubernetesUnreachableException error)
        {
            throw new UserErrorException($"{error.Message}. If it was created, {MayContinueNotice(wanted)}", error);
        }
    }

    async Task<RedisRestoreStatus> FollowAsync(RedisRestore created, CancellationToken token)
    {
        var name = created.Metadata.Name!;
        string? shown = null;
        string? approved = null;
        for (var began = time.GetUtcNow(); ; await Task.Delay(PollInterval, time, token))
        {
            await (Keys?.ShowAsync(name, token) ?? Task.CompletedTask);
            var status = await ReadAsync(created, token);
            var message = status.Conditions is [var ready, ..] ? ready.Message : null;
            if (status.State is not null && !(created.Spec.Except ?? []).SequenceEqual(status.Except ?? []))
            {
                // An operator that was rolled back to an older version ignores spec.except, though the CRD has it.
                throw new UserErrorException(
                    "the operator does not confirm spec.except: upgrade it and its CRDs"
                    + (created.Spec.DryRun == true ? "" : $". {await WithdrawAsync(created)}"));
            }

            if (status.State == JobReport.Completed)
            {
                return status;
            }

            // If the operator asks for approval again with another token, it has started the restore anew, as after the
            // cluster was recreated. The user's approval does not cover that.
            var asksAgain = approved is not null && (status.Approval ?? approved) != approved;
            if (asksAgain || status.Conditions.Any(condition => condition.Type == Conditions.Stalled)
                || time.GetUtcNow() - began > (message is null ? ReactionTimeout : CompletionTimeout))
            {
                var how = status.State == RestoreStatus.Failed ? "has failed"
                    : created.Spec.DryRun == true ? "is not complete"
                    : "is not complete yet, and stays until you delete it";
                throw new UserErrorException($"RedisRestore {name} {how}: {message ?? "check that the operator runs"}");
            }

            if (status.Approval is not null && approved is null)
            {
                await ApproveAsync(created, status, token);
                approved = status.Approval;
            }
            else if (status.Approval is null && message != shown)
            {
                shown = message;
                progress.WriteLine(CommandHints.AddContext(message ?? ""));
            }
        }
    }

    /// <summary>Reads the status, retrying for long enough to survive an API server restart.</summary>
    async Task<RedisRestoreStatus> ReadAsync(RedisRestore restore, CancellationToken token)
    {
        var (ns, name) = NamespacedName.Of(restore);
        var began = time.GetUtcNow();
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder()
                    .Handle<Exception>(error => IsTransient(error) && time.GetUtcNow() - began <= RetryTimeout),
                MaxRetryAttempts = int.MaxValue,
                Delay = PollInterval,
            })
            .Build();
        try
        {
            var read = await pipeline.ExecuteAsync(async _ => await api.GetAsync<RedisRestore>(ns, name, token), token);
            return read.Status ?? new();
        }
        catch (KubernetesApiException error) when (error.IsNotFound)
        {
            throw new UserErrorException(
                $"RedisRestore {name} was deleted: see slotwise status {restore.Spec.Cluster} -n {ns}", error);
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            throw new UserErrorException($"{ErrorText.TryDescribe(error)}. {MayContinueNotice(restore)}", error);
        }

        static bool IsTransient(Exception error) =>
            error is KubernetesUnreachableException or KubernetesApiException { IsNotFound: false, IsForbidden: false };
    }

    async Task ApproveAsync(RedisRestore restore, RedisRestoreStatus status, CancellationToken token)
    {
        var counts = status.Conditions[0].Message!.Split(". To go on")[0];
        progress.WriteLine(TextLayout.Wrap(counts, TextLayout.ErrorWidth));
        var deletesMost = status.Deleted > status.Added + status.Changed + status.Kept;
        if (restore.Spec.Mode == RestoreMode.Exact && (!IsApproved || deletesMost))
        {
            await ConfirmAsync(restore, status.Approval!, deletesMost, token);
        }

        token.ThrowIfCancellationRequested();
        try
        {
            var approval = RedisRestore.Approve.To(status.Approval);
            await ObjectReference.Of(restore).AnnotateAsync<RedisRestore>(api, approval, CancellationToken.None);
        }
        catch (KubernetesUnreachableException error)
        {
            throw new UserErrorException(
                $"{error.Message}. If the approval has arrived, {MayContinueNotice(restore)}", error);
        }
    }

    async Task ConfirmAsync(RedisRestore restore, string approval, bool deletesMost, CancellationToken token)
    {
        if (Input is null)
        {
            var why = deletesMost ? "it would delete more keys than its source has" : "--yes is missing";
            throw new UserErrorException($"the restore waits, as {why}. To go on, run "
                + RestoreCommands.Approve(NamespacedName.Of(restore), approval));
        }

        progress.Write($"Clients of {restore.Spec.Cluster} are refused meanwhile. Type yes to go on: ");

        // Console.In ignores cancellation, so read on another thread to let Ctrl-C interrupt the prompt.
        var answer = await Task.Run(Input.ReadLine, token).WaitAsync(token);
        if (answer?.Trim() != "yes")
        {
            throw new UserErrorException($"you did not approve. {await WithdrawAsync(restore)}");
        }
    }

    /// <summary>
    /// Deletes a RedisRestore that cannot have changed a key, as it blocks backups and slot moves. It is kept if
    /// somebody has approved it meanwhile, since deleting it would leave a partial restore.
    /// </summary>
    /// <returns>A message with the outcome.</returns>
    async Task<string> WithdrawAsync(RedisRestore restore)
    {
        var (ns, name, uid) = ObjectReference.Of(restore);
        using var limit = new CancellationTokenSource(WithdrawTimeout, time);
        try
        {
            var live = await api.GetAsync<RedisRestore>(ns, name, limit.Token);
            var awaitsApproval = live.Spec.Mode == RestoreMode.Exact && RedisRestore.Approve.Read(live) is null;
            if (!awaitsApproval && live.Spec.DryRun != true)
            {
                return MayContinueNotice(restore);
            }

            await new DeleteObject<RedisRestore>(ns, name, uid).ExecuteAsync(api, limit.Token);
            return $"RedisRestore {name} is deleted, and has changed no key";
        }
        catch (Exception error)
            when (error is OperationCanceledException or KubernetesApiException or KubernetesUnreachableException)
        {
            await progress.WriteLineAsync($"RedisRestore {name} may be left over: {error.Message}");
            return MayContinueNotice(restore);
        }
    }
}
