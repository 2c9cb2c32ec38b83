using Slotwise.Reconcilers.Forks;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Forks;

public sealed class FileForksTests
{
    readonly ServerTrack _server = new("pod");
    readonly FileForks _forks = new();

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
        Assert.True(ForkAndExhaust(second: 400, file: 100));
    }

    [Fact]
    public void A_request_replaces_the_last_one_and_keeps_what_the_probe_has_reported()
    {
        const string Title = "{title} {listen-addr} {server-mode} files 1a2b volume 80% full";

        Assert.Equal(
            "{title} {listen-addr} {server-mode}end-fork-8. files 1a2b volume 80% full",
            FileForks.WithRequest(FileForks.WithRequest(Title, 7), 8));
    }

    bool ForkAndExhaust(int second, long file)
    {
        var forking = $"total_forks:{second + 1}\naof_rewrite_in_progress:1\naof_current_size:{file}";
        _server.Add(TimeSpan.FromSeconds(second), RedisInfo.Parse(""));
        _server.Add(TimeSpan.FromSeconds(second + 1), RedisInfo.Parse($"{forking}\nused_memory_dataset:100"));
        return _forks.TryPutOff(_server, volume: 1000);
    }
}
