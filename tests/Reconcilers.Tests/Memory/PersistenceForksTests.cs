using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class PersistenceForksTests
{
    readonly PersistenceForks _forks = new() { Volume = 1000, PodKillsForks = true };

    [Theory]
    [InlineData(500, true)]
    [InlineData(700, false)]
    public void A_rewrite_is_put_off_only_while_the_volume_has_room_for_the_next(long file, bool isPutOff) =>
        Assert.Equal(isPutOff, ForkAndExhaust(second: 0, file));

    [Fact]
    public void Forks_in_a_row_are_put_off_for_five_minutes_and_a_later_fork_begins_anew()
    {
        var putOff = Enumerable.Range(0, 100).TakeWhile(attempt => ForkAndExhaust(attempt * 5, file: 100)).Count();

        Assert.Equal(60, putOff);
        Assert.True(ForkAndExhaust(second: 500, file: 100));
    }

    [Fact]
    public void A_repair_that_is_tried_once_a_minute_is_not_put_off_for_ever() => Assert.Equal(
        5, Enumerable.Range(0, 100).TakeWhile(minute => ForkAndExhaust(minute * 60, file: 100)).Count());

    [Fact]
    public void Each_rewrite_that_ends_gives_another_five_minutes() => Assert.All(
        Enumerable.Range(0, 100), turn => Assert.True(ForkAndExhaust(turn * 5, 100, $"aof_base_size:{turn / 2}")));

    [Theory]
    [InlineData("master", false)]
    [InlineData("slave", true)]
    public void Only_a_replica_may_stay_without_its_first_file(string role, bool isPutOff) =>
        Assert.Equal(isPutOff, ForkAndExhaust(second: 0, file: 100, $"role:{role}\naof_rewrite_scheduled:1"));

    [Fact]
    public void A_request_replaces_the_last_one_and_keeps_what_the_probe_has_reported()
    {
        const string Title = "{title} {listen-addr} {server-mode} files 1a2b volume 80% full";

        Assert.Equal(
            "{title} {listen-addr} {server-mode}end-fork-8. files 1a2b volume 80% full",
            PersistenceForks.WithKillRequest(PersistenceForks.WithKillRequest(Title, 7), 8));
    }

    bool ForkAndExhaust(int second, long file, string more = "role:master")
    {
        var idle = $"aof_enabled:1\naof_current_size:{file}\nused_memory_dataset:100\n{more}";
        var forking = RedisInfo.Parse($"{idle}\naof_rewrite_in_progress:1");
        _forks.Update(TimeSpan.FromSeconds(second), RedisInfo.Parse(idle));
        _forks.Update(TimeSpan.FromSeconds(second + 1), forking);
        return _forks.TryPostpone(TimeSpan.FromSeconds(second + 1), forking);
    }
}
