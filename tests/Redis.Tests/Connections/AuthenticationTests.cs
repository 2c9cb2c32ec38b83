using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Redis.Tests;

[Trait("Needs", "Linux")]
public sealed class AuthenticationTests
{
    static readonly RedisConnectionOptions Patient = new() { ConnectTimeout = TimeSpan.FromSeconds(30), CommandTimeout = TimeSpan.FromSeconds(30) };
    static readonly RedisCredentials Bob = new("bob", "secret");

    static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hello_carries_the_credentials()
    {
        await using var server = FakeServer.Start(_ => RespValue.Pong);
        await using var connection = await RedisConnection.ConnectAsync(server.Endpoint, Bob, Patient, Stop);
        Assert.Equal(["HELLO 3 AUTH bob secret"], server.Received);
        Assert.Equal(3, connection.Protocol);
    }

    [Theory]
    [InlineData("slotwise-restore", true)]
    [InlineData("bob", false)]
    public async Task Only_our_own_users_outlast_the_limit_for_clients(string user, bool isSpared)
    {
        await using var server = await RedisServer.StartAsync(
            "--maxmemory-clients", "1mb", "--user", user, "on", ">secret", "~*", "+@all");
        await using var connection = await RedisConnection.ConnectAsync(
            server.Endpoint, new(user, "secret"), Patient with { IsEvictionExempt = true }, Stop);

        var error = await Record.ExceptionAsync(() =>
            connection.ExecuteAsync(new RedisCommand("ECHO", new byte[8 << 20])));

        Assert.Equal(isSpared, error is null);
    }

    [Theory]
    [InlineData("ERR unknown command `HELLO`, with args beginning with: `3`, ")]
    [InlineData("NOPROTO unsupported protocol version")]
    public async Task Where_hello_is_unknown_the_older_protocol_is_spoken(string refusal)
    {
        await using var server = FakeServer.Start(exchange => exchange.ReplyAsync(exchange.Command[0] == "HELLO" ? RespValue.Error(refusal) : RespValue.Ok));
        await using var connection = await RedisConnection.ConnectAsync(server.Endpoint, Bob, Patient, Stop);
        Assert.Equal(["HELLO 3 AUTH bob secret", "AUTH bob secret"], server.Received);
        Assert.Equal(2, connection.Protocol);
        await using var anonymous = await RedisConnection.ConnectAsync(server.Endpoint, null, Patient, Stop);
        Assert.Equal("HELLO 3", server.Received.Last());
    }

    [Theory]
    [InlineData("WRONGPASS invalid username-password pair or user is disabled.", "")]
    [InlineData("ERR unknown command 'HELLO'", "WRONGPASS invalid username-password pair or user is disabled.")]
    public async Task Refused_credentials_are_said_without_the_password(string toHello, string toAuth)
    {
        await using var server = FakeServer.Start(exchange => exchange.ReplyAsync(RespValue.Error(exchange.Command[0] == "HELLO" ? toHello : toAuth)));
        var error = await Assert.ThrowsAsync<RedisAuthenticationException>(() => RedisConnection.ConnectAsync(server.Endpoint, Bob, Patient, Stop));
        Assert.Equal("WRONGPASS", error.Code);
        Assert.Contains($"{server.Endpoint}: authentication failed", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.ToString(), StringComparison.Ordinal);
        await RedisConnectionTests.Eventually(() => server.Open == 0);
    }

    [Fact]
    public async Task A_server_that_is_full_says_so()
    {
        await using var server = FakeServer.Start(async exchange =>
        {
            await exchange.ReplyAsync(RespValue.Error("ERR max number of clients reached"));
            exchange.Close();
        });
        var error = await Assert.ThrowsAsync<RedisConnectionException>(() => RedisConnection.ConnectAsync(server.Endpoint, null, Patient, Stop));
        Assert.Contains("max number of clients reached", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_real_server_with_users()
    {
        await using var server = await RedisServer.StartAsync("--user", "bob", "on", ">secret", "~*", "&*", "+@all", "--user", "default", "off");
        await using var bob = await server.ConnectAsync(Bob);
        Assert.Equal("bob", (await bob.ExecuteAsync(new RedisCommand("ACL", "WHOAMI"), Stop)).AsText());
        Assert.Equal(3, bob.Protocol);
        var refused = await Assert.ThrowsAsync<RedisAuthenticationException>(() => server.ConnectAsync(new RedisCredentials("bob", "wrong")));
        Assert.Equal("WRONGPASS", refused.Code);

        // alive, as far as a liveness probe is concerned
        await using var nobody = await server.ConnectAsync();
        var replies = await nobody.ExecuteAsync([ServerCommands.Ping, ClusterCommands.MyId], Stop);
        Assert.Equal(["NOAUTH", "NOAUTH"], replies.Select(reply => reply.ErrorCode));
    }

    [Fact]
    public async Task Tls_encrypts_and_checks_whom_it_talks_to()
    {
        using var certificate = CreateCertificate();
        await using var server = FakeServer.Start(_ => RespValue.Pong, new SslServerAuthenticationOptions { ServerCertificate = certificate });
        var trusted = new RedisTls(certificate.ExportCertificatePem()) { ServerName = "redis.example" };
        await using var connection = await RedisConnection.ConnectAsync(server.Endpoint with { Tls = trusted }, Bob, Patient, Stop);
        Assert.Equal("PONG", await connection.ExecuteAsync(ServerCommands.Ping, Stop));
        Assert.True(connection.IsUsable);

        using var another = CreateCertificate();
        RedisTls[] wrong = [trusted with { ServerName = "other.example" }, new RedisTls(another.ExportCertificatePem()) { ServerName = "redis.example" }];
        foreach (var tls in wrong)
        {
            var error = await Assert.ThrowsAsync<RedisConnectionException>(
                () => RedisConnection.ConnectAsync(server.Endpoint with { Tls = tls }, Bob, Patient, Stop));
            Assert.Contains("certificate was rejected", error.Message, StringComparison.Ordinal);
        }

        Assert.Equal(["HELLO 3 AUTH bob secret", "PING"], server.Received);
    }

    [Fact]
    public async Task A_pinned_certificate_is_trusted_under_another_name_and_no_other_is()
    {
        using var certificate = CreateCertificate();
        using var another = CreateCertificate();
        var options = new SslServerAuthenticationOptions { ServerCertificate = certificate };
        await using var server = FakeServer.Start(_ => RespValue.Pong, options);
        var moved = new RedisTls(certificate.ExportCertificatePem()) { ServerName = "other.example" };

        await using var connection = await ConnectAsync(certificate);

        Assert.Equal("PONG", await connection.ExecuteAsync(ServerCommands.Ping, Stop));
        await Assert.ThrowsAsync<RedisConnectionException>(() => ConnectAsync(another));

        Task<RedisConnection> ConnectAsync(X509Certificate2 pinned) => RedisConnection.ConnectAsync(
            server.Endpoint with { Tls = moved with { Pinned = pinned.ExportCertificatePem() } }, Bob, Patient, Stop);
    }

    static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=redis.example", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("redis.example");
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
    }
}
