using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Lets steps of one reconcile work on a server in parallel, or one of them exclusively.</summary>
public sealed class SharedServers
{
    readonly List<(ServerReference Server, bool IsAlone, Task Ended)> _turns = [];

    /// <param name="isAlone">Whether the work is exclusive, and waits for all other work on the server.</param>
    /// <returns>The work's result; null if another step has already requested exclusive access.</returns>
    public async Task<T?> TryRunAsync<T>(ServerReference server, bool isAlone, Func<Task<T>> work)
        where T : class
    {
        var own = new TaskCompletionSource();
        Task others;
        lock (_turns)
        {
            if (_turns.Exists(turn => turn.Server == server && turn.IsAlone))
            {
                return null;
            }

            others = Task.WhenAll(_turns.Where(turn => isAlone && turn.Server == server).Select(turn => turn.Ended));
            _turns.Add((server, isAlone, own.Task));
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
