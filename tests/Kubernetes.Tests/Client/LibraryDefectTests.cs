using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using k8s;
using k8s.Authentication;
using k8s.Autorest;
using Microsoft.AspNetCore.Http;
using Slotwise.Kubernetes.Tests.Fakes;
using Library = k8s.Kubernetes;

namespace Slotwise.Kubernetes.Tests.Client;

/// <summary>
/// Demonstrates each defect of KubernetesClient.Aot for which we keep code of our own. When a new version fails one of
/// these tests, the library may be able to replace that code. docs/architecture.md lists the parts.
/// </summary>
public sealed class LibraryDefectTests : IDisposable
{
    static readonly CancellationToken None = CancellationToken.None;

    readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task It_accepts_a_certificate_for_another_host()
    {
        using var other = TestCertificates.Issue(TestCertificates.Authority, "other", names => names.AddDnsName("b"));
        await using var server = await ApiServer.StartAsync(other);
        server.Answer = context => context.JsonAsync(Answers.ConfigMap("a", "1"));
        using var client = new Library(
            new() { Host = server.Address.AbsoluteUri, SslCaCerts = [TestCertificates.Authority] });

        Assert.Equal("a", (await ReadAsync(client, None)).Metadata.Name);
    }

    [Fact]
    public void Its_kubeconfig_ignores_token_files_and_proxies()
    {
        var configuration = Load(
            """{server: "https://127.0.0.1:1", proxy-url: "http://127.0.0.1:2"}""",
            "{tokenFile: /token, username: a, password: b}");

        Assert.Null(configuration.TokenProvider);
        Assert.Null(configuration.AccessToken);
        Assert.Null(configuration.FirstMessageHandlerSetup);
    }

    [Fact]
    public void Its_kubeconfig_splits_the_arguments_of_a_plugin()
    {
        var plugin = Path.Combine(_directory.FullName, "plugin.sh");
        File.WriteAllText(plugin, """
            echo '{"apiVersion":"client.authentication.k8s.io/v1","status":{"token":"'$#' words"}}'
            """);

        var configuration = Load(
            """{server: "https://127.0.0.1:1"}""",
            "{exec: {apiVersion: client.authentication.k8s.io/v1, command: /bin/sh, "
            + $"args: ['{plugin}', 'one argument']}}}}");

        Assert.Equal("2 words", configuration.AccessToken);
    }

    [Fact]
    public async Task It_does_not_renew_a_token_that_was_refused()
    {
        var file = Path.Combine(_directory.FullName, "token");
        File.WriteAllText(file, "old");
        await using var server = await ApiServer.StartAsync();
        var tokens = new List<string?>();
        server.Answer = context =>
        {
            tokens.Add(context.Request.Headers.Authorization);
            File.WriteAllText(file, "new");
            return context.StatusAsync(401, "Unauthorized", "Unauthorized");
        };
        using var client = new Library(
            new() { Host = server.Address.AbsoluteUri, TokenProvider = new TokenFileAuth(file) });

        await Assert.ThrowsAsync<HttpOperationException>(() => ReadAsync(client, None));
        await Assert.ThrowsAsync<HttpOperationException>(() => ReadAsync(client, None));

        Assert.Equal(["Bearer old", "Bearer old"], tokens);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(500)]
    public async Task It_cannot_abort_a_response_that_stalls(int status)
    {
        await using var server = await ApiServer.StartAsync();
        using var abort = new CancellationTokenSource();
        var rest = new TaskCompletionSource();
        server.Answer = async context =>
        {
            context.Response.StatusCode = status;
            await context.SendAsync("""{"items": [""");
            await rest.Task;
            await context.Response.WriteAsync("]}");
        };
        using var client = new Library(new() { Host = server.Address.AbsoluteUri }, new CancelAtBody(abort));

        var list = Task.Run(() => client.CoreV1.ListNamespacedConfigMapAsync("shop", cancellationToken: abort.Token));
        await Assert.ThrowsAsync<TaskCanceledException>(() => Task.Delay(TimeSpan.FromMinutes(1), abort.Token));

        await Assert.ThrowsAsync<TimeoutException>(() => list.WaitAsync(TimeSpan.FromMilliseconds(300), None));
        rest.SetResult();
    }

    [Fact]
    public async Task Its_models_drop_unknown_fields_and_respell_quantities()
    {
        await using var server = await ApiServer.StartAsync();
        server.Answer = context => context.JsonAsync("""{"spec":{"newField":1,"overhead":{"memory":"1024Mi"}}}""");
        using var client = new Library(new() { Host = server.Address.AbsoluteUri });

        var pod = await client.CoreV1.ReadNamespacedPodAsync("a", "shop", cancellationToken: None);

        Assert.Equal("""{"spec":{"overhead":{"memory":"1Gi"}}}""", KubernetesJson.Serialize(pod));
    }

    [Fact]
    public void It_has_no_watcher_and_no_leader_election()
    {
        var names = typeof(Library).Assembly.GetExportedTypes().Select(type => type.Name).ToList();

        Assert.Contains("StreamDemuxer", names);
        Assert.DoesNotContain(names, name => name.Contains("Watcher") || name.Contains("LeaderElector"));
    }

    [Fact]
    public async Task It_loses_the_status_of_a_refused_websocket()
    {
        await using var server = await ApiServer.StartAsync();
        server.Answer = context => context.StatusAsync(403, "Forbidden", "you cannot get pods/portforward");
        using var client = new Library(new() { Host = server.Address.AbsoluteUri });

        var error = await Assert.ThrowsAsync<WebSocketException>(
            () => client.WebSocketNamespacedPodPortForwardAsync("a", "shop", [6379], cancellationToken: None));

        Assert.DoesNotContain("you cannot get", error.ToString());
    }

    [Fact]
    public async Task Its_websockets_ignore_the_settings_of_its_handler()
    {
        await using var server = await ApiServer.StartAsync(TestCertificates.Loopback);
        server.Answer = context => context.JsonAsync(Answers.ConfigMap("a", "1"));
        using var client = new Library(new()
        {
            Host = server.Address.AbsoluteUri,
            FirstMessageHandlerSetup = handler => handler.SslOptions.CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { TestCertificates.Authority },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        });

        await ReadAsync(client, None);
        await Assert.ThrowsAsync<WebSocketException>(
            () => client.WebSocketNamespacedPodPortForwardAsync("a", "shop", [6379], cancellationToken: None));

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task It_refuses_the_protocol_of_the_spdy_tunnel()
    {
        await using var server = await ApiServer.StartAsync();
        using var client = new Library(new() { Host = server.Address.AbsoluteUri });

        await Assert.ThrowsAsync<ArgumentException>(() => client.WebSocketNamespacedPodPortForwardAsync(
            "a", "shop", [], "SPDY/3.1+portforward.k8s.io", cancellationToken: None));
    }

    static Task<k8s.Models.V1ConfigMap> ReadAsync(Library client, CancellationToken token) =>
        client.CoreV1.ReadNamespacedConfigMapAsync("a", "shop", cancellationToken: token);

    static KubernetesClientConfiguration Load(string cluster, string user)
    {
        using var file = new MemoryStream(Encoding.UTF8.GetBytes($$$"""
            current-context: x
            contexts: [{name: x, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {{{cluster}}} }]
            users: [{name: u, user: {{{user}}} }]
            """));
        return KubernetesClientConfiguration.BuildConfigFromConfigFile(file);
    }

    /// <summary>Cancels once the library has begun to read the body.</summary>
    sealed class CancelAtBody(CancellationTokenSource abort) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            response.Content = new StreamContent(new Body(await response.Content.ReadAsStreamAsync(None), abort));
            return response;
        }
    }

    sealed class Body(Stream inner, CancellationTokenSource abort) : Slotwise.Kubernetes.Client.DuplexStream
    {
        public override int Read(byte[] buffer, int offset, int count)
        {
            abort.Cancel();
            return inner.Read(buffer, offset, count);
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            abort.Cancel();
            return inner.ReadAsync(buffer, cancellationToken);
        }
    }
}
