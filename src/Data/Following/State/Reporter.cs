namespace Slotwise.Data.Following.State;

/// <summary>Writes the status report to the cluster, and stops the follower if a newer one takes over.</summary>
sealed class Reporter(FollowContext context, ReportKey key, Action stop)
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    readonly Lock _writing = new();
    readonly FollowerStatus _status = context.Status;

    /// <summary>This follower's sequence number in the cluster. A follower with a higher one replaces it.</summary>
    public long Number => key.Number;

    public bool IsReplaced { get; private set; }

    /// <summary>Changes the report and writes it now. If that fails, the next write includes the change.</summary>
    public void Save(Func<FollowReport, FollowReport> change)
    {
        context.Token.ThrowIfCancellationRequested();
        _status.Change(change);
        lock (_writing)
        {
            Write(_status.Report, lineup: null);
        }
    }

    /// <summary>
    /// Writes a change to the follower's status report, but only if the cluster still has the given set of masters. A
    /// failed write is never retried.
    /// </summary>
    public void SaveOn(string lineup, Func<FollowReport, FollowReport> change)
    {
        lock (_writing)
        {
            Write(change(_status.Report), lineup);
            _status.Change(change);
        }
    }

    /// <summary>Saves the report periodically, and logs each new phase or problem.</summary>
    public void Run(Action<string> log)
    {
        var statusLog = new DedupingLog(log);
        while (!context.Token.IsCancellationRequested)
        {
            var phase = _status.Report.Phase;
            var failure = TransferException.Catch(() => Save(same => same));
            var report = _status.Report;

            // Write errors are expected after the promotion: the operator revokes the follower's permissions.
            var problem = failure is null || report.Phase == FollowPhase.Promoted ? report.Problem : failure.Message;
            string?[] parts = [$"{report.Phase}", problem, report.LastRecopy];
            statusLog.Write(string.Join("; ", parts.OfType<string>()));
            AwaitNextReport(phase);
        }
    }

    void Write(FollowReport report, string? lineup)
    {
        var shown = report with { Problem = Hide(report.Problem), LastRecopy = Hide(report.LastRecopy) };
        if (!key.TryWrite(shown, replaced: null, lineup))
        {
            IsReplaced = true;
            stop();
            throw new OperationCanceledException();
        }

        static string? Hide(string? text) => text is null ? null : KeyText.Redact(text, "the follower's log");
    }

    /// <summary>Waits for the next report, or until the phase changes, so a finished copy shows at once.</summary>
    void AwaitNextReport(FollowPhase phase)
    {
        var end = context.Now + Interval;
        while (context.Now < end && !context.Token.IsCancellationRequested && _status.Report.Phase == phase)
        {
            context.Platform.Wait(phase < FollowPhase.Streaming ? Interval / 10 : Interval, context.Token);
        }
    }
}
