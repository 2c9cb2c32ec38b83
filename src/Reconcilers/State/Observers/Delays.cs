namespace Slotwise.Reconcilers.State;

static class Delays
{
    /// <summary>
    /// A delay for <c>Task.WhenAny</c>. Over a bare <c>Task.Delay</c> that is cancelled, <c>WhenAny</c> would resume on
    /// the thread pool, which a simulation must not use.
    /// </summary>
    public static async Task WaitAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken) =>
        await Task.Delay(delay, time, cancellationToken);
}
