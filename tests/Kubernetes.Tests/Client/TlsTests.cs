using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Tests.Fakes;

namespace Slotwise.Kubernetes.Tests.Client;

public sealed class TlsTests
{
    static readonly CancellationToken None = CancellationToken.None;

    [Theory]
    [InlineData(HttpProtocols.Http1AndHttp2, "HTTP/2")]
    [InlineData(HttpProtocols.Http1, "HTTP/1.1")]
    public async Task Prefers_http2_and_falls_back(HttpProtocols offered, string used)
    {
        await using var server = await ApiServer.StartAsync(TestCertificates.Loopback, offered);
        server.Answer = context => context.JsonAsync($$"""{"gitVersion":"{{context.Request.Protocol}}"}""");
        using var client = server.CreateClient();

        Assert.Equal(used, (await client.GetVersionAsync(None)).GitVersion);
    }

    [Fact]
    public async Task Watches_and_requests_share_one_http2_connection()
    {
        await using var server = await ApiServer.StartAsync(TestCertificates.Loopback);
        var connections = new List<string>();
        var done = new TaskCompletionSource();
        server.Answer = async context =>
        {
            lock (connections)
            {
                connections.Add(context.Connection.Id);
            }

            if (context.Request.Query.ContainsKey("watch"))
            {
                await context.SendAsync(Answers.Bookmark("11"));
                await done.Task;
            }
            else
            {
                await context.JsonAsync(Answers.ConfigMap("a", "1"));
            }
        };
        using var client = server.CreateClient();

        await foreach (var change in client.WatchAsync<V1ConfigMap>("shop", new WatchOptions { ResourceVersion = "1", Timeout = TimeSpan.FromMinutes(1) }, None))
        {
            Assert.Equal("11", change.ResourceVersion);
            await client.GetAsync<V1ConfigMap>("shop", "a", None);
            done.SetResult();
        }

        Assert.Equal(2, connections.Count);
        Assert.Single(connections.Distinct());
    }

    [Fact]
    public async Task Trusts_only_the_authority_given()
    {
        await using var server = await ApiServer.StartAsync(TestCertificates.Loopback);
        using var stranger = new KubernetesApi(server.Configuration with { CertificateAuthorities = [TestCertificates.CreateAuthority("another")] }, TimeProvider.System);
        using var system = new KubernetesApi(server.Configuration with { CertificateAuthorities = null }, TimeProvider.System);

        var exception = await Assert.ThrowsAsync<KubernetesUnreachableException>(() => stranger.GetVersionAsync(None));
        await Assert.ThrowsAsync<KubernetesUnreachableException>(() => system.GetVersionAsync(None));

        Assert.StartsWith($"cannot reach the Kubernetes API server at {server.Address} (from a test): TLS: ", exception.Message);
        Assert.EndsWith("; check certificate-authority and tls-server-name", exception.Message);
        Assert.DoesNotContain('\n', exception.Message);
    }

    [Theory]
    [InlineData("intermediate")]
    [InlineData("expired root, intermediate")]
    [InlineData("stranger, intermediate, root")]
    [InlineData("server")]
    [InlineData("root")]
    public async Task Every_certificate_of_the_ca_bundle_is_an_anchor(string bundle)
    {
        using var root = TestCertificates.CreateAuthority("root");
        using var expiredRoot = TestCertificates.CreateIntermediate(root, "expired root", DateTimeOffset.UtcNow.AddHours(-2));
        using var intermediate = TestCertificates.CreateIntermediate(bundle.StartsWith("expired", StringComparison.Ordinal) ? expiredRoot : root, "intermediate");
        using var certificate = TestCertificates.Issue(intermediate, "server", names => names.AddIpAddress(IPAddress.Loopback));
        using var certificateOfAnotherHost = TestCertificates.Issue(intermediate, "other", names => names.AddIpAddress(IPAddress.Parse("127.0.0.2")));
        var known = new[] { root, expiredRoot, intermediate, certificate, TestCertificates.Authority }.ToDictionary(known => known.Subject["CN=".Length..]);
        known["stranger"] = TestCertificates.Authority;
        X509Certificate2Collection authorities = [.. bundle.Split(", ").Select(name => known[name])];
        X509Certificate2Collection? sent = bundle == "root" ? [intermediate] : null;
        await using var server = await ApiServer.StartAsync(certificate, intermediates: sent);
        await using var impostor = await ApiServer.StartAsync(certificateOfAnotherHost, intermediates: sent);
        server.Answer = impostor.Answer = context => context.JsonAsync("{}");
        using var client = new KubernetesApi(server.Configuration with { CertificateAuthorities = authorities }, TimeProvider.System);
        using var deceived = new KubernetesApi(impostor.Configuration with { CertificateAuthorities = authorities }, TimeProvider.System);

        await client.GetVersionAsync(None);

        var refusal = await Assert.ThrowsAsync<KubernetesUnreachableException>(() => deceived.GetVersionAsync(None));
        Assert.Contains("TLS: the server's certificate, CN=other, is for another host; ", refusal.Message);
    }

    /// <summary>While a cluster's authority is replaced, its bundle holds the old and the new one, both named "kubernetes".</summary>
    [Fact]
    public async Task Of_authorities_with_one_name_each_is_tried()
    {
        using var old = TestCertificates.CreateAuthority("kubernetes");
        using var current = TestCertificates.CreateAuthority("kubernetes");
        using var next = TestCertificates.CreateAuthority("kubernetes");
        using var certificate = TestCertificates.Issue(current, "server", names => names.AddIpAddress(IPAddress.Loopback));
        await using var server = await ApiServer.StartAsync(certificate);
        server.Answer = context => context.JsonAsync("{}");

        foreach (X509Certificate2Collection bundle in new X509Certificate2Collection[] { [old, current, next], [next, old, current], [current, next, old] })
        {
            using var client = new KubernetesApi(server.Configuration with { CertificateAuthorities = bundle }, TimeProvider.System);
            await client.GetVersionAsync(None);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_authority_that_only_bears_the_name_of_an_anchor_is_refused(bool withIntermediate)
    {
        using var anchor = TestCertificates.CreateIntermediate(TestCertificates.Authority, "anchor");
        using var impostor = TestCertificates.CreateIntermediate(TestCertificates.Authority, "anchor");
        using var intermediate = TestCertificates.CreateIntermediate(impostor, "intermediate");
        using var certificate = TestCertificates.Issue(withIntermediate ? intermediate : impostor, "server", names => names.AddIpAddress(IPAddress.Loopback));
        await using var server = await ApiServer.StartAsync(certificate, intermediates: withIntermediate ? [intermediate] : null);
        using var client = new KubernetesApi(server.Configuration with { CertificateAuthorities = [anchor] }, TimeProvider.System);

        await Assert.ThrowsAsync<KubernetesUnreachableException>(() => client.GetVersionAsync(None));
    }

    [Fact]
    public async Task An_anchor_that_has_expired_is_refused()
    {
        using var expired = TestCertificates.CreateIntermediate(TestCertificates.Authority, "expired", DateTimeOffset.UtcNow.AddMinutes(-1));
        using var certificate = TestCertificates.Issue(expired, "server", names => names.AddIpAddress(IPAddress.Loopback));
        await using var server = await ApiServer.StartAsync(certificate);
        server.Answer = context => context.JsonAsync("{}");
        using var client = new KubernetesApi(server.Configuration with { CertificateAuthorities = [expired] }, TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<KubernetesUnreachableException>(() => client.GetVersionAsync(None));

        Assert.Contains("TLS: the certificate CN=expired is refused: NotTimeValid; ", refusal.Message);
    }

    [Fact]
    public async Task The_certificate_must_name_the_host_or_the_server_name_given()
    {
        using var other = TestCertificates.Issue(TestCertificates.Authority, "other", names => names.AddDnsName("api.test"));
        await using var server = await ApiServer.StartAsync(other);
        server.Answer = context => context.JsonAsync("{}");
        using var byAddress = server.CreateClient();
        using var byName = new KubernetesApi(server.Configuration with { TlsServerName = "api.test" }, TimeProvider.System);
        using var byAnotherName = new KubernetesApi(server.Configuration with { TlsServerName = "db.test" }, TimeProvider.System);

        await Assert.ThrowsAsync<KubernetesUnreachableException>(() => byAddress.GetVersionAsync(None));
        await Assert.ThrowsAsync<KubernetesUnreachableException>(() => byAnotherName.GetVersionAsync(None));
        await byName.GetVersionAsync(None);
    }

    [Fact]
    public async Task An_ipv6_address_matches_its_subject_alternative_name()
    {
        await using var server = await ApiServer.StartAsync(TestCertificates.Loopback, address: IPAddress.IPv6Loopback);
        server.Answer = context => context.JsonAsync("{}");
        using var client = server.CreateClient();

        Assert.Equal(UriHostNameType.IPv6, server.Address.HostNameType);
        await client.GetVersionAsync(None);
    }

    [Fact]
    public async Task Verification_can_be_skipped()
    {
        using var selfSigned = TestCertificates.CreateAuthority("nobody");
        await using var server = await ApiServer.StartAsync(selfSigned);
        server.Answer = context => context.JsonAsync("{}");
        using var client = new KubernetesApi(server.Configuration with { CertificateAuthorities = null, SkipTlsVerify = true }, TimeProvider.System);

        await client.GetVersionAsync(None);
    }

    [Fact]
    public async Task Shows_its_client_certificate()
    {
        using var mine = TestCertificates.Issue(TestCertificates.Authority, "me", _ => { });
        await using var server = await ApiServer.StartAsync(TestCertificates.Loopback);
        server.Answer = context => context.JsonAsync($$"""{"gitVersion":"{{context.Connection.ClientCertificate?.Subject}}"}""");
        using var client = new KubernetesApi(server.Configuration with { Credentials = new StaticCredentials(new Credential(null, mine)) }, TimeProvider.System);

        Assert.Equal("CN=me", (await client.GetVersionAsync(None)).GitVersion);
    }

    [Fact]
    public async Task A_refused_token_is_renewed_once_and_the_request_sent_again()
    {
        await using var server = await ApiServer.StartAsync();
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, "old");
            var tokens = new List<string>();
            server.Answer = context =>
            {
                var token = context.Request.Headers.Authorization.ToString();
                tokens.Add(token);
                File.WriteAllText(file, "new\n");
                return token == "Bearer new" ? context.JsonAsync(Answers.ConfigMap("a", "1")) : context.StatusAsync(401, "Unauthorized", "Unauthorized");
            };
            var credentials = new TokenFileCredentials(file, null, TimeProvider.System);
            using var client = new KubernetesApi(server.Configuration with { Credentials = credentials }, TimeProvider.System);
            var map = new V1ConfigMap { Metadata = new V1ObjectMeta { Name = "a", NamespaceProperty = "shop" } };

            await client.CreateAsync(map, None);
            Assert.Equal(["Bearer old", "Bearer new"], tokens);

            server.Answer = context => context.StatusAsync(401, "Unauthorized", "Unauthorized");
            var refusal = await Assert.ThrowsAsync<KubernetesApiException>(() => client.CreateAsync(map, None));
            Assert.True(refusal.IsUnauthorized);
            Assert.Equal($"the Kubernetes API server at {server.Address} refused the credentials of a test (401 Unauthorized): they have expired or are not for this server; log in again", refusal.Message);
            Assert.Equal(4, server.Requests.Count);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
