using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Gateway.Tests;

public sealed class GatewayTlsTests
{
    [Fact]
    public async Task When_TLS_becomes_required_plain_clients_are_drained_and_told_what_to_do()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var plain = await Caller.ConnectAsync(gateway.AnyPort);
        using var encrypted = await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root);
        Assert.Contains($"laddr={cluster[0].Ip}:{ClusterPorts.Tls}", await plain.AskAsync("CLIENT INFO"), StringComparison.Ordinal);
        Assert.Equal("+PONG", await encrypted.AskAsync("PING"));

        await gateway.ApplyAsync(cluster.Settings with { Tls = cluster.Settings.Tls! with { Mode = TlsMode.Required } });

        Assert.Empty((await plain.ReadToEndAsync()).Trim());
        Assert.Equal("+PONG", await encrypted.AskAsync("PING"));
        for (var client = 0; client < 3; client++)
        {
            Assert.StartsWith("-ERR this cluster requires TLS: connect", await Caller.AskAsync(gateway.AnyPort, $"AUTH secret-{new string('x', 5000)}"), StringComparison.Ordinal);
        }

        Assert.DoesNotContain("secret", Assert.Single(gateway.Warnings), StringComparison.Ordinal);
        Assert.Equal(0, await cluster[0].CountAsync("cmdstat_auth:calls="));
    }

    [Fact]
    public async Task TLS_is_refused_until_it_is_switched_on()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster, cluster.Settings with { Tls = null });
        using var plain = await Caller.ConnectAsync(gateway.AnyPort);
        Assert.Equal("+PONG", await plain.AskAsync("PING"));
        await Assert.ThrowsAsync<IOException>(() => Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root));

        await gateway.ApplyAsync(cluster.Settings);

        using var encrypted = await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root);
        Assert.Contains($"laddr={cluster[0].Ip}:{ClusterPorts.Tls}", await encrypted.AskAsync("CLIENT INFO"), StringComparison.Ordinal);
        Assert.Equal("+PONG", await plain.AskAsync("PING"));
    }

    [Fact]
    public async Task A_new_certificate_is_shown_to_new_clients_and_open_connections_stay()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var early = await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root);
        Assert.Equal("+PONG", await early.AskAsync("PING"));
        var renewed = cluster.IssueTls();

        await gateway.ApplyAsync(cluster.Settings with { Tls = renewed });

        using var late = await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root);
        Assert.Equal(renewed.Certificate, late.ServerCertificate);
        Assert.Equal("+PONG", await late.AskAsync("PING"));
        Assert.Equal("+PONG", await early.AskAsync("PING"));
    }

    [Fact]
    public async Task A_server_that_does_not_know_the_new_root_yet_is_shown_the_former_certificate()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
        using var next = new TestAuthority(DateTimeOffset.UtcNow);

        await gateway.ApplyAsync(cluster.Settings with { Tls = cluster.IssueTls(next) with { Authorities = next.Root } });

        using var client = await Caller.ConnectWithTlsAsync(gateway.AnyPort, next.Root);
        Assert.Equal("+PONG", await client.AskAsync("PING"));
    }

    [Fact]
    public async Task An_Ed25519_certificate_and_its_intermediate_are_shown_to_clients_and_servers()
    {
        const string Script = "authority root; authority middle root; key tls ED25519; leaf tls middle";
        using var files = new OpenSslFiles(["*.orders-nodes.shop.svc", LoopbackCluster.OutsideHost], Script);
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        var chain = files["tls.crt"] + files["middle.crt"];
        var tls =
            cluster.Settings.Tls! with { Certificate = chain, Key = files["tls.key"], Authorities = files["root.crt"] };
        await GiveAsync(cluster, tls);

        await using var gateway = await RunningGateway.StartAsync(cluster, cluster.Settings with { Tls = tls });

        using var client = await Caller.ConnectWithTlsAsync(gateway.AnyPort, files["root.crt"]);
        Assert.Equal(files["tls.crt"].Trim(), client.ServerCertificate);
        Assert.Equal("+PONG", await client.AskAsync("PING"));
    }

    [Theory]
    [InlineData("old")]
    [InlineData("new")]
    public async Task A_server_is_trusted_with_either_of_two_roots_of_one_name(string shown)
    {
        const string Script = "ids=$no_ids subject=same; leaf old old; leaf new new";
        using var files = new OpenSslFiles(["*.orders-nodes.shop.svc"], Script);
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true, "--tls-auth-clients", "no");
        var tls = cluster.Settings.Tls! with { Authorities = files["old.crt"] + files["new.crt"] };
        await GiveAsync(cluster, tls with { Certificate = files[$"{shown}.crt"], Key = files[$"{shown}.key"] });

        await using var gateway = await RunningGateway.StartAsync(cluster, cluster.Settings with { Tls = tls });

        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
    }

    [Fact]
    public async Task Plain_clients_are_served_after_the_certificate_has_expired()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true, "--tls-auth-clients", "optional");
        var expired = cluster.IssueTls(daysLeft: -1);
        await GiveAsync(cluster, expired);

        await using var gateway = await RunningGateway.StartAsync(cluster, cluster.Settings with { Tls = expired });

        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
    }

    [Fact]
    public async Task A_server_with_a_certificate_of_strangers_gets_no_client()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
        using var strangers = new TestAuthority(DateTimeOffset.UtcNow);

        await GiveAsync(cluster, cluster.IssueTls(strangers));

        Assert.Null(await Caller.AskAsync(gateway.AnyPort, "PING"));
    }

    [Theory]
    [InlineData(ClientCertificates.None, "none valid chained foreign expired for-servers")]
    [InlineData(ClientCertificates.Optional, "none valid chained")]
    [InlineData(ClientCertificates.Required, "valid chained")]
    public async Task Certificates_of_clients_are_checked_as_the_settings_say(ClientCertificates setting, string served)
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        using var strangers = new TestAuthority(DateTimeOffset.UtcNow);
        var (root, chained) = IssueThroughIntermediate();
        var tls = cluster.Settings.Tls! with { ClientCertificates = setting, Authorities = $"{cluster.Authority.Root}\n{root}" };
        await using var gateway = await RunningGateway.StartAsync(cluster, cluster.Settings with { Tls = tls });
        (string Name, (string Certificate, string Key)? Shown)[] clients =
        [
            ("none", null),
            ("valid", cluster.Authority.Issue(["app"])),
            ("chained", chained),
            ("foreign", strangers.Issue(["app"])),
            ("expired", cluster.Authority.Issue(["app"], daysAgo: 2, daysLeft: -1)),
            ("for-servers", cluster.Authority.Issue(["app"], onlyServers: true)),
        ];

        var answered = new List<string>();
        foreach (var (name, shown) in clients)
        {
            using var client = await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root, shown is var (certificate, key) ? new(certificate, key) : null);
            answered.AddRange(await client.AskAsync("PING") == "+PONG" ? [name] : []);
        }

        Assert.Equal(served, string.Join(' ', answered));
        Assert.True(gateway.Warnings.Count <= 1);
    }

    static Task<RespValue> GiveAsync(LoopbackCluster cluster, GatewayTls tls) =>
        cluster[0].SendAsync(["CONFIG", "SET", .. cluster.DirectivesOf(tls).SelectMany(pair => new RedisArgument[] { pair.Name, pair.Value })]);

    static (string Root, (string Certificate, string Key) Client) IssueThroughIntermediate()
    {
        using var root = Issue("root", null);
        using var intermediate = Issue("intermediate", root);
        using var client = Issue("client", intermediate);
        return (root.ExportCertificatePem(), ($"{client.ExportCertificatePem()}\n{intermediate.ExportCertificatePem()}", client.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()));

        static X509Certificate2 Issue(string name, X509Certificate2? issuer)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
            request.CertificateExtensions.Add(new X509BasicConstraintsExtension(name != "client", false, 0, true));
            return issuer is null
                ? request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1))
                : request.Create(issuer, issuer.NotBefore, issuer.NotAfter, [1]).CopyWithPrivateKey(key);
        }
    }
}
