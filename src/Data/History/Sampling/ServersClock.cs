namespace Slotwise.Data.History.Sampling;

/// <summary>Follows the servers' median time, by which keys expire. One wrong clock cannot shift it.</summary>
sealed class ServersClock(IPlatform platform)
{
    static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    TimeSpan _ahead;

    public DateTimeOffset Now => platform.Now + _ahead;

    public long Second => Now.ToUnixTimeSeconds();

    /// <summary>Adjusts the archiver's clock to the median of the sampled servers' clocks.</summary>
    /// <returns>Whether the clock was wrong and has been adjusted.</returns>
    public bool Correct(IReadOnlyList<ServerSample> samples)
    {
        var errors = samples
            .Select(one =>
                Math.Max(one.ClockSkew.Min.Ticks, Math.Min(_ahead.Ticks, one.ClockSkew.Max.Ticks)) - _ahead.Ticks)
            .Order()
            .ToList();
        if (errors is [])
        {
            return false;
        }

        // With an even number of servers, move the clock only as far as both middle ones agree: half is no majority.
        var error = TimeSpan.FromTicks(Math.Clamp(0, errors[(errors.Count - 1) / 2], errors[errors.Count / 2]));
        var isWrong = error.Duration() > Tolerance;
        _ahead += isWrong ? error : TimeSpan.Zero;
        return isWrong;
    }
}
