using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>Drives a switchover: runs each stage's step, and gets the next stage from the state machine.</summary>
sealed class Switchover(SwitchoverMachine machine, SwitchoverSteps steps)
{
    public SwitchoverState State { get; private set; } = new();

    public TransferException? Problem => State.OpeningProblem ?? State.Problem;

    /// <summary>
    /// Makes the source writable again if the follower exits before the switchover is decided. If the standby was
    /// deleted, no later follower would do so.
    /// </summary>
    public static void Abandon(FollowReport report, long follower, Func<SourceAddress> source, IPlatform platform)
    {
        if (report.Phase == FollowPhase.Closing)
        {
            using var limit = new CancellationTokenSource();
            platform.CancelAfter(Blocking.ReplyTimeout, limit);
            using var finder = new SourceFinder(source, platform, limit.Token);
            using var gate =
                new SourceGate(finder.Find(), new GateClientName(report.Run, follower), platform, limit.Token);
            gate.Open(report, follower, finder.IsSentinel);
        }
    }

    /// <summary>Runs switchover stages until the state machine has to wait, or has finished one attempt.</summary>
    /// <param name="mayBegin">False to only finish what an earlier attempt or process has left behind.</param>
    public void Advance(FollowOrders orders, bool mayBegin)
    {
        State = SwitchoverMachine.ApplyOrders(State, orders);
        try
        {
            Stage before;
            do
            {
                before = State.Stage;
                var result = steps.Run(State);
                State = machine.Next(State, result, steps.Observe(mayBegin));
            }
            while (before == Stage.Starting || State.Stage is not (Stage.Idle or Stage.Recovering or Stage.Promoted));
        }
        finally
        {
            steps.Disconnect();
        }
    }
}
