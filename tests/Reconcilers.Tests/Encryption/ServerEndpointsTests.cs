using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using static Slotwise.Reconcilers.Tests.Encryption.GivenTls;

namespace Slotwise.Reconcilers.Tests.Encryption;

/// <summary>When the operator's password may travel in the clear.</summary>
public sealed class ServerEndpointsTests
{
    [Theory]
    [InlineData(1, true, true)]
    [InlineData(1, false, false)]
    [InlineData(11, true, false)]
    [InlineData(null, true, false)]
    public async Task Only_a_closed_port_right_after_the_switch_leads_to_the_clear(
        int? minutesSinceSwitch, bool isClosed, bool isPlainTried)
    {
        var justRenewed = new TlsConfig(new TlsSettings(First.Id, First.Id, ClientCertificates.None), Given.Now)
        {
            PlainUntil = minutesSinceSwitch is { } minutes ? Given.Now.AddMinutes(-minutes) : null,
        };
        var seen = Given.Cluster(1).OffersTls(First).StartsWith(justRenewed).Build().Observation;
        var doors = ServerEndpoints.Of(seen.Key, seen.Objects.ConfigMaps[0], seen.CredentialsSecret, Given.Now);

        var last = await Assert.ThrowsAsync<RedisConnectionException>(() => doors.QueryAsync<bool>(
            "10.0.0.1", "orders-0-0", door => throw new RedisConnectionException(door, "") { IsRefused = isClosed }));

        Assert.Equal(isPlainTried, last.Endpoint.Tls is null);
    }
}
