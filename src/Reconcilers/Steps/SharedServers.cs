using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Lets one of the steps of a pass that share a server have that server for itself.</summary>
public sealed class SharedServers
{
    readonly List<(ServerReference Server, bool IsAlone, Task Ended)> _turns = [];

    /// <param name="isAlone">Whether the work has to wait until all other work on the server has ended.</param>
    /// <returns>Null if another step has asked to be alone first.</returns>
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
