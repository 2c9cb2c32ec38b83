using Slotwise.Tools.Following;

namespace Slotwise.Tools.Tests.Following;

/// <summary>The follower, <c>compare</c> and <c>plan</c> all get their source from this command.</summary>
[Trait("Needs", "Linux")]
public sealed class FollowerCommandTests
{
    [Theory]
    [InlineData("old:6380", false)]
    [InlineData("redis://old:6380/1", false)]
    [InlineData("rediss://old:6380/1", true)]
    [InlineData("valkeys://old:6380", true)]
    public void The_scheme_switches_TLS_on(string address, bool hasTls)
    {
        var endpoint = FollowerCommand.ReadSource(new() { Address = address }).Endpoint;

        Assert.Equal(("old", 6380, hasTls), (endpoint.Host, endpoint.Port, endpoint.Tls is not null));
    }
}
