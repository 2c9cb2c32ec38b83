using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class StrandedClientsTests
{
    [Fact]
    public void Only_a_silent_client_with_unread_input_is_stranded()
    {
        const string List = """
            id=1 name= idle=2 flags=N qbuf=83562 cmd=set
            id=2 name= idle=90 flags=N qbuf=0 cmd=get
            id=3 name= idle=0 flags=N qbuf=400 cmd=set
            id=4 name= idle=9 flags=b qbuf=400 cmd=blpop
            id=5 name= idle=3 flags=xt qbuf=20 cmd=set

            """;

        Assert.Equal(["1", "5"], StrandedClients.In(List, silence: TimeSpan.FromSeconds(2)));
    }

    [Theory]
    [InlineData("valkey_version:9.1.0", "1:2 2:2 3:2 33:10 63:10")]
    [InlineData("valkey_version:8.1.1", "")]
    [InlineData("redis_version:9.1.0", "")]
    public void Sweeps_hurry_until_the_clients_of_the_last_pause_show(string version, string secondsAndSilences)
    {
        var clients = new StrandedClients();

        clients.NotePause(until: TimeSpan.FromSeconds(0.3));

        var sweeps =
            from at in Enumerable.Range(0, 70)
            let silence = clients.TryBeginSweep(TimeSpan.FromSeconds(at), RedisInfo.Parse(version))
            where silence is not null
            select $"{at}:{silence.Value.TotalSeconds}";
        Assert.Equal(secondsAndSilences, string.Join(' ', sweeps));
    }
}
