using System.Text.RegularExpressions;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Live;

/// <summary>Polls a cluster after a request to the operator, and prints what the operator is waiting for.</summary>
/// <param name="observe">Reads the cluster afresh, and queries its servers.</param>
/// <param name="report">Shows a line of progress.</param>
sealed partial class OperatorPoller(
    Func<CancellationToken, Task<ClusterView>> observe, Action<string> report, TimeProvider time)
{
    readonly HashSet<string> _reported = [];
    readonly long _started = time.GetTimestamp();
    long? _lastActive;

    /// <summary>The wait for the operator to react. It must exceed a standby operator's takeover time.</summary>
    public required TimeSpan ReactionTimeout { get; init; }

    /// <summary>How long after a request the CLI delays printing what the operator is waiting for.</summary>
    public TimeSpan QuietFor { get; set; }

    public TimeSpan Elapsed => time.GetElapsedTime(_started);

    public async Task<ClusterView> PollAsync(TimeSpan delay, CancellationToken token)
    {
        await Task.Delay(delay, time, token);
        return await observe(token);
    }

    /// <summary>Prints the operator's Reconciling or Stalled message, unless it was printed before.</summary>
    /// <param name="isRequestOpen">
    /// Whether the user's request is still pending. If not, the message is about other work.
    /// </param>
    /// <returns>False if the operator has shown no work on the request for <see cref="ReactionTimeout"/>.</returns>
    public bool ReportProgress(ClusterView view, bool isRequestOpen)
    {
        var message = FindMessage(view);
        if (message is not null && Elapsed > QuietFor && _reported.Add(Numbers().Replace(message, "")))
        {
            report($"Waiting: {message}");
        }

        if (message is not null && isRequestOpen)
        {
            _lastActive = time.GetTimestamp();
            return true;
        }

        return time.GetElapsedTime(_lastActive ?? _started) <= ReactionTimeout;
    }

    static string? FindMessage(ClusterView view) => view.Observation.Cluster.Status?.Conditions
        .FirstOrDefault(one => one is { Type: Conditions.Reconciling or Conditions.Stalled, Status: "True" })?.Message;

    /// <summary>
    /// Matches countdowns and amounts in a status message, but not the numbers in a pod's name. A message that differs
    /// only in these is not printed again.
    /// </summary>
    [GeneratedRegex(@"(?<![\w-])\d+")]
    private static partial Regex Numbers();
}
