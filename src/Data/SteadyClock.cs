using System.Diagnostics;

namespace Slotwise.Data;

/// <summary>The time, without jumps: a switch-over depends on which of two moments came first.</summary>
static class SteadyClock
{
    static readonly DateTimeOffset Start = DateTimeOffset.UtcNow;
    static readonly Stopwatch Running = Stopwatch.StartNew();

    public static DateTimeOffset Now => Start + Running.Elapsed;
}
