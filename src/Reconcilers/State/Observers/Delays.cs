namespace Slotwise.Reconcilers.State;

static class Delays
{
    /// <summary>
    /// Wraps <c>Task.Delay</c> for use in <c>Task.WhenAny</c>. If a bare <c>Task.Delay</c> is cancelled, <c>WhenAny</c>
    /// resumes on the thread pool, which a simulation must not use.
    /// </summary>
    public static async Task WaitAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken) =>
        await Task.Delay(delay, time, cancellationToken);
}
