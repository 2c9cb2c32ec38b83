using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class StrandedClientsTests
{
    [Theory]
    [InlineData("flags=N qbuf=83562 cmd=set", 100, true, 102)]
    [InlineData("flags=xt qbuf=20 cmd=set", 100, false, 110)]
    [InlineData("flags=N qbuf=0 cmd=get", 100, true, null)]
    [InlineData("flags=b qbuf=400 cmd=blpop", 100, true, null)]
    [InlineData("flags=N qbuf=20 cmd=NULL", 100, true, null)]
    [InlineData("flags=N qbuf=20 cmd=set", 90, true, null)]
    [InlineData("flags=N qbuf=20 cmd=set", 104, true, null)]
    [InlineData("flags=N qbuf=20 cmd=set", 90, false, null)]
    public void Only_a_client_whose_input_has_waited_since_a_pause_is_disconnected(
        string fields, int activeAt, bool isOwnPause, int? disconnectedAt) =>
        Assert.Equal(disconnectedAt, Play(fields, activeAt, pausedAt: 100, isOwnPause));

    [Fact]
    public void A_slow_sender_is_never_disconnected_without_a_pause() =>
        Assert.Null(Play("flags=N qbuf=20 cmd=set", activeAt: 0, pausedAt: null, isOwnPause: false));

    [Fact]
    public void A_new_operator_finds_the_clients_that_its_predecessor_has_stranded() =>
        Assert.Equal(0, Play("flags=N qbuf=20 cmd=set", activeAt: -20, pausedAt: -20, isOwnPause: false));

    [Theory]
    [InlineData("cmdstat_client|pause:calls=2,usec=9", "")]
    [InlineData("cmdstat_cluster|syncslots:calls=2,usec=9", "")]
    [InlineData("cmdstat_set:calls=7,usec=9", "cluster_stats_messages_mfstart_received:2")]
    public void Commands_migrations_and_handovers_count_as_pauses(string info, string cluster) =>
        Assert.Equal(2, StrandedClients.CountPauses(RedisInfo.Parse(info), RedisInfo.Parse(cluster)));

    [Theory]
    [InlineData("valkey_version:9.1.0", true)]
    [InlineData("valkey_version:8.1.1", false)]
    [InlineData("redis_version:9.1.0", false)]
    public void Only_some_servers_strand_clients(string version, bool isAffected) =>
        Assert.Equal(isAffected, StrandedClients.IsAffected(RedisInfo.Parse(version)));

    /// <summary>The second in which the client is disconnected; null for never.</summary>
    static int? Play(string fields, int activeAt, int? pausedAt, bool isOwnPause)
    {
        var clients = new StrandedClients();
        foreach (var second in Enumerable.Range(0, 300))
        {
            var now = TimeSpan.FromSeconds(second);
            if (isOwnPause && second == pausedAt)
            {
                clients.RecordPause(until: now);
            }

            if (clients.TryBeginPoll(now)
                && clients.Update(now, pauses: second >= pausedAt ? 1 : 0, rest: TimeSpan.Zero)
                && clients.FindIn($"id=7 name= idle={Math.Max(0, second - activeAt)} {fields}\n", now).Any())
            {
                return second;
            }
        }

        return null;
    }
}
