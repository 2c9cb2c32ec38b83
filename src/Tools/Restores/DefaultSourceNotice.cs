namespace Slotwise.Tools.Restores;

/// <summary>
/// Warns if <c>slotwise restore</c> names no backup or time. That may be an oversight, and restoring the default, the
/// newest backup, brings back keys that were deleted since.
/// </summary>
public static class DefaultSourceNotice
{
    static readonly TimeSpan TimeToCancel = TimeSpan.FromSeconds(10);

    /// <summary>Prints what the restore will change. It reads no input, so it does not block scripts.</summary>
    public static async Task ShowAsync(
        RedisRestoreSpec spec, TextWriter errors, bool isTerminal, TimeProvider time, CancellationToken token)
    {
        var keys = spec is { Keys: null, Slots: null, Except: null } ? "every key" : "every chosen key";
        var notice = $"No source is named, so {spec.Cluster} gets {keys} of its newest backup that it lacks now, "
            + "including keys that were deleted since. Existing keys stay. --dry-run only counts them.";
        var countdown = isTerminal ? $" Starting in {TimeToCancel.TotalSeconds} s; press Ctrl+C to cancel." : "";
        errors.WriteLine(TextLayout.Wrap(notice + countdown, TextLayout.ErrorWidth));
        await Task.Delay(isTerminal ? TimeToCancel : TimeSpan.Zero, time, token);
    }
}
