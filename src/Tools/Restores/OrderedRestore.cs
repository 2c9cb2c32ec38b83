using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Restores;

/// <summary>Creates a RedisRestore, approves it, and shows its progress. The operator does the work.</summary>
sealed class OrderedRestore(IKubernetesApi api, TextWriter progress, TimeProvider time)
{
    static readonly TimeSpan LooksEvery = TimeSpan.FromSeconds(0.5);
    static readonly TimeSpan NoticedWithin = TimeSpan.FromMinutes(1);
    static readonly TimeSpan EndsWithin = TimeSpan.FromDays(1);

    /// <summary>Whether the user has agreed before the counts were known.</summary>
    public bool IsApproved { get; init; }

    /// <summary>Null without a terminal.</summary>
    public TextReader? Answers { get; init; }

    /// <returns>The status of a completed RedisRestore.</returns>
    public async Task<RedisRestoreStatus> RunAsync(RedisRestore wanted, CancellationToken token)
    {
        var restore = await CreateAsync(wanted, token);
        if (restore.Spec.DryRun != true)
        {
            await progress.WriteLineAsync(
                $"Created RedisRestore {restore.Metadata.Name}. Once approved, it goes on if this command ends.");
            return await FollowAsync(restore, token);
        }

        try
        {
            return await FollowAsync(restore, token);
        }
        finally
        {
            await DeleteAsync(restore);
        }
    }

    async Task<RedisRestore> CreateAsync(RedisRestore wanted, CancellationToken token)
    {
        try
        {
            return await api.CreateAsync(wanted, token);
        }
        catch (KubernetesApiException error) when (error.IsNotFound)
        {
            throw new UserErrorException("Kubernetes knows no RedisRestore: upgrade the operator and its CRDs", error);
        }
    }

    async Task<RedisRestoreStatus> FollowAsync(RedisRestore created, CancellationToken token)
    {
        var (ns, name) = NamespacedName.Of(created);
        string? shown = null;
        string? approved = null;
        for (var began = time.GetUtcNow(); ; await Task.Delay(LooksEvery, time, token))
        {
            var status = (await api.GetAsync<RedisRestore>(ns, name, token)).Status ?? new();
            var message = status.Conditions is [var ready, ..] ? ready.Message : null;
            if (status.State == JobReport.Completed)
            {
                return status;
            }

            // A second question is of another run, as in a cluster that was made again.
            var asksAgain = approved is not null && (status.Approval ?? approved) != approved;
            if (asksAgain || status.Conditions.Any(condition => condition.Type == Conditions.Stalled)
                || time.GetUtcNow() - began > (message is null ? NoticedWithin : EndsWithin))
            {
                var how = status.State == RestoreStatus.Failed ? "has failed" : "is not complete yet";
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
                await progress.WriteLineAsync(message);
            }
        }
    }

    async Task ApproveAsync(RedisRestore restore, RedisRestoreStatus status, CancellationToken token)
    {
        await progress.WriteLineAsync(status.Conditions[0].Message!.Split(". To go on")[0]);
        var deletesMost = status.Deleted > status.Added + status.Changed + status.Kept;
        if (restore.Spec.Mode == RestoreMode.Exact && (!IsApproved || deletesMost))
        {
            await AskAsync(restore, status.Approval!, deletesMost, token);
        }

        await ObjectReference.Of(restore).NoteAsync<RedisRestore>(api, RedisRestore.Approve.To(status.Approval), token);
    }

    async Task AskAsync(RedisRestore restore, string approval, bool deletesMost, CancellationToken token)
    {
        if (Answers is null)
        {
            var why = deletesMost ? "it would delete more keys than its source has" : "--yes is missing";
            throw new UserErrorException($"the restore waits, as {why}. To go on, run "
                + RestoreCommands.Approve(NamespacedName.Of(restore), approval));
        }

        await progress.WriteAsync($"Clients of {restore.Spec.Cluster} are refused meanwhile. Type yes to go on: ");
        string? answer = null;
        try
        {
            // A console's reader ignores the token.
            answer = (await Task.Run(Answers.ReadLine, token).WaitAsync(token))?.Trim();
        }
        finally
        {
            await (answer == "yes" ? Task.CompletedTask : DeleteAsync(restore));
        }

        if (answer != "yes")
        {
            throw new UserErrorException("the restore was not approved, and its RedisRestore is deleted");
        }
    }

    Task<StepOutcome> DeleteAsync(RedisRestore restore)
    {
        var (ns, name, uid) = ObjectReference.Of(restore);
        return new DeleteObject<RedisRestore>(ns, name, uid).ExecuteAsync(api, CancellationToken.None);
    }
}
