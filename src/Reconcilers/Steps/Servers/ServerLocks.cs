using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Lets steps of one reconcile work on a server in parallel, or one of them exclusively.</summary>
public sealed class ServerLocks
{
    readonly List<(ServerReference Server, bool IsExclusive, Task Completion)> _holders = [];

    /// <param name="isExclusive">Whether the work is exclusive, and waits for all other work on the server.</param>
    /// <returns>The work's result; null if another step has already requested exclusive access.</returns>
    public async Task<T?> TryRunAsync<T>(ServerReference server, bool isExclusive, Func<Task<T>> work)
        where T : class
    {
        var own = new TaskCompletionSource();
        Task others;
        lock (_holders)
        {
            if (_holders.Exists(holder => holder.Server == server && holder.IsExclusive))
            {
                return null;
            }

            others = Task.WhenAll(
                _holders.Where(holder => isExclusive && holder.Server == server).Select(holder => holder.Completion));
            _holders.Add((server, isExclusive, own.Task));
        }

        try
        {
            await others;
            return await work();
        }
        finally
        {
            own.SetResult();
        }
    }
}
