using Slotwise.Reconcilers.Slots;

namespace Slotwise.Reconcilers.Tests.Scaling;

public sealed class ReplicaLagTests
{
    /// <param name="master">The bytes that the master adds to its stream between two polls.</param>
    /// <param name="replica">The bytes that the replica applies between two polls.</param>
    /// <param name="poll">The poll at which the job is aborted; 0 for never.</param>
    [Theory]
    [InlineData(0, 0, true, 0, 0)]
    [InlineData(1000, 1000, true, 0, 0)]
    [InlineData(1000, 950, true, 0, 0)]
    [InlineData(1000, 500, true, 0, 201)]
    [InlineData(1000, 0, true, 0, 16)]
    [InlineData(0, 0, false, 0, 16)]
    [InlineData(1000, 0, false, 400, 416)]
    public void A_job_is_aborted_for_a_replica_that_stands_still_or_falls_a_second_behind(
        int master, int replica, bool answers, int extraPolls, int poll)
    {
        var lag = new ReplicaLag(extraPolls);

        var aborted = Enumerable.Range(1, 1000).FirstOrDefault(number =>
        {
            lag.Observe(master * number, replica * number, answers);
            return lag.IsTooFarBehind;
        });

        Assert.Equal(poll, aborted);
    }
}
