namespace Slotwise;

/// <summary>Exponential backoff. Each project that retries compiles this file, as they share no library.</summary>
static class Backoff
{
    /// <summary>Returns the first delay, multiplied by the factor once for each step, up to the longest.</summary>
    public static TimeSpan Delay(TimeSpan first, TimeSpan longest, long steps, int factor = 2) =>
        TimeSpan.FromTicks((long)Math.Min(first.Ticks * Math.Pow(factor, Math.Max(steps, 0)), longest.Ticks));
}
