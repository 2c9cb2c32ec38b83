using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class MemoryTrackerTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1000 * 3 * 4096)]
    public void Changes_count_against_a_fork_unless_the_server_was_loading_its_files(int wasLoading, long copied)
    {
        var track = new MemoryTracker("pod");
        const string Memory = "used_memory:300000000";

        track.Add(TimeSpan.Zero, RedisInfo.Parse($"{Memory}\nloading:{wasLoading}"));
        track.Add(
            TimeSpan.FromSeconds(0.5),
            RedisInfo.Parse($"{Memory}\ntotal_forks:1\naof_rewrite_in_progress:1\nrdb_changes_since_last_save:1000"));

        Assert.Equal(copied, track.EstimateCopied(cost: 1));
    }
}
