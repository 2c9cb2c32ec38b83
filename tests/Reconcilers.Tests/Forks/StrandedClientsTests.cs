using Slotwise.Reconcilers.Forks;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Forks;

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

        Assert.Equal(["1", "5"], StrandedClients.In(List));
    }

    [Theory]
    [InlineData("valkey_version:9.1.0", new[] { 1, 2, 3 })]
    [InlineData("valkey_version:8.1.1", new int[0])]
    [InlineData("redis_version:9.1.0", new int[0])]
    public void Clients_are_looked_at_until_those_of_the_last_pause_show(string version, int[] seconds)
    {
        var clients = new StrandedClients();

        clients.NotePause(RedisInfo.Parse(version), until: TimeSpan.FromSeconds(0.3));

        Assert.Equal(seconds, Enumerable.Range(0, 9).Where(at => clients.TryBeginSweep(TimeSpan.FromSeconds(at))));
    }
}
