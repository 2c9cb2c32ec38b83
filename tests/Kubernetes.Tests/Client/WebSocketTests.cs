using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Tests.Fakes;

namespace Slotwise.Kubernetes.Tests.Client;

/// <summary>Exec, port-forward and the SPDY tunnel log in, verify and fail as other requests do.</summary>
public sealed class WebSocketTests
{
    static readonly CancellationToken None = CancellationToken.None;

    public static TheoryData<string> Kinds => ["exec", "forward", "tunnel"];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task It_uses_the_servers_path_and_name_and_the_users_whole_identity(string kind)
    {
        using var named = IssueFor("api.test");
        using var mine = TestCertificates.Issue(TestCertificates.Authority, "me", _ => { });
        await using var server = await ApiServer.StartAsync(named);
        string? seen = null;
        server.Answer = context =>
        {
            var headers = context.Request.Headers;
            var subject = context.Connection.ClientCertificate?.Subject;
            seen = $"{subject}|{headers.Authorization}|{headers["Impersonate-User"]}";
            return AcceptAsync(context);
        };
        var configuration = server.Configuration with
        {
            Server = new Uri(server.Address, "/k8s/clusters/c-1"),
            TlsServerName = "api.test",
            Credentials = new StaticCredentials(new Credential("Bearer secret", mine)),
            ImpersonationHeaders = [new("Impersonate-User", "admin")],
        };
        using var client = new KubernetesApi(configuration, TimeProvider.System);

        using var connection = await OpenAsync(client, kind);

        Assert.Equal("CN=me|Bearer secret|admin", seen);
        Assert.StartsWith("GET /k8s/clusters/c-1/api/v1/namespaces/shop/pods/a/", Assert.Single(server.Requests));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_certificate_for_another_host_is_refused(string kind)
    {
        using var named = IssueFor("api.test");
        await using var server = await ApiServer.StartAsync(named);
        server.Answer = AcceptAsync;
        using var client = server.CreateClient();

        var error = await Assert.ThrowsAsync<KubernetesUnreachableException>(() => OpenAsync(client, kind));

        Assert.Contains("is for another host", error.Message);
        Assert.Empty(server.Requests);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_refusal_carries_the_servers_status(string kind)
    {
        await using var server = await ApiServer.StartAsync();
        server.Answer = context => context.StatusAsync(403, "Forbidden", "you cannot get pods/exec");
        using var client = server.CreateClient();

        var refusal = await Assert.ThrowsAsync<KubernetesApiException>(() => OpenAsync(client, kind));

        Assert.Equal((HttpStatusCode.Forbidden, "you cannot get pods/exec"), (refusal.Code, refusal.Message));
        Assert.Single(server.Requests);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_refused_token_is_renewed(string kind)
    {
        await using var server = await ApiServer.StartAsync();
        server.Answer = context => context.Request.Headers.Authorization == "Bearer 2"
            ? AcceptAsync(context)
            : context.StatusAsync(401, "Unauthorized", "Unauthorized");
        var configuration = server.Configuration with { Credentials = new CountedTokens() };
        using var client = new KubernetesApi(configuration, TimeProvider.System);

        using var connection = await OpenAsync(client, kind);

        Assert.Equal(2, server.Requests.Count);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_proxy_that_drops_the_upgrade_is_named(string kind)
    {
        await using var server = await ApiServer.StartAsync();
        using var client = server.CreateClient();

        var error = await Assert.ThrowsAsync<KubernetesUnreachableException>(() => OpenAsync(client, kind));

        Assert.Contains("WebSocket upgrade was ignored", error.Message);
    }

    [Theory]
    [InlineData(false, "stdin=1 stdout=1 stderr=1 tty=0")]
    [InlineData(true, "stdin=1 stdout=1 stderr=0 tty=1")]
    public async Task The_words_of_a_command_arrive_unchanged(bool hasTerminal, string streams)
    {
        string[] command = ["sh", "-c", "a&b=c #? 100% %41 ü+\n'\"", ""];
        await using var server = await ApiServer.StartAsync();
        IQueryCollection? query = null;
        server.Answer = context =>
        {
            query = context.Request.Query;
            return AcceptAsync(context);
        };
        using var client = server.CreateClient();

        using var socket = await client.OpenExecAsync(
            new("shop", "a"), new("redis", command, HasInput: true, hasTerminal), None);

        var message = new byte[16];
        Assert.Equal("hello", Encoding.UTF8.GetString(message, 0, (await socket.ReceiveAsync(message, None)).Count));
        Assert.Equal(command, query!["command"].Select(word => word!));
        Assert.Equal("redis", query["container"]);
        Assert.Equal(streams, string.Join(' ', ((string[])["stdin", "stdout", "stderr", "tty"]).Select(Stream)));

        string Stream(string name) => $"{name}={query[name]}";
    }

    static X509Certificate2 IssueFor(string host) =>
        TestCertificates.Issue(TestCertificates.Authority, "api", names => names.AddDnsName(host));

    static async Task<IDisposable> OpenAsync(KubernetesApi client, string kind) => kind switch
    {
        "exec" => await client.OpenExecAsync(new("shop", "a"), new("redis", ["sh"], false, false), None),
        "forward" => await client.ForwardAsync("shop", "a", 6379, None),
        _ => await client.OpenTunnelAsync("shop", "a", None),
    };

    static async Task AcceptAsync(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync(context.Request.Headers.SecWebSocketProtocol);
        await socket.SendAsync("hello"u8.ToArray(), WebSocketMessageType.Binary, endOfMessage: true, None);
        await Task.WhenAny(socket.ReceiveAsync(new byte[1], context.RequestAborted));
    }

    sealed class CountedTokens : ICredentialSource
    {
        int _token = 1;

        public ValueTask<Credential> GetAsync(CancellationToken cancellationToken) =>
            new(new Credential($"Bearer {_token}", null));

        public bool Renew(Credential refused) => ++_token > 0;
    }
}
