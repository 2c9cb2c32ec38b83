using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Slotwise.Tools.Tests.Login;

/// <summary>
/// Mock API servers on loopback that record who lists something in which namespace. All use TLS except for
/// <c>plain</c>, and <c>http1</c> offers no HTTP/2. The <c>proxy</c> leads every tunnel to <c>tunneled</c>.
/// </summary>
sealed partial class LoginServers : IAsyncDisposable
{
    public const string ProxyUser = "me:secret";

    static readonly string[] Names = ["east", "west", "hosting", "tunneled", "http1", "plain", "proxy"];

    readonly Dictionary<string, ListenOptions> _listeners = [];
    readonly ConcurrentDictionary<string, string> _logins = [];
    readonly WebApplication _app;

    public LoginServers()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            foreach (var name in Names)
            {
                kestrel.Listen(IPAddress.Loopback, 0, listener => Configure(name, listener));
            }
        });
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    public Task StartAsync() => _app.StartAsync();

    public int PortOf(string name) => _listeners[name].IPEndPoint!.Port;

    /// <summary>Describes the last list request of <c>kubectl</c> or <c>slotwise</c>, or returns null.</summary>
    public string? LoginOf(string program) => _logins.GetValueOrDefault(program);

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
    }

    void Configure(string name, ListenOptions listener)
    {
        _listeners[name] = listener;
        listener.Protocols = name is "http1" or "plain" ? HttpProtocols.Http1 : HttpProtocols.Http1AndHttp2;
        if (name == "proxy")
        {
            listener.Run(TunnelAsync);
        }
        else if (name != "plain")
        {
            listener.UseHttps(LoginPki.Server, https =>
            {
                https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
                https.OnAuthenticate = (_, options) => options.CertificateChainPolicy = new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    CustomTrustStore = { LoginPki.Root },
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                };
                https.ClientCertificateValidation = (_, _, errors) => errors == SslPolicyErrors.None;
            });
        }
    }

    Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value!;
        if (ListPath().Match(path) is { Success: true } list)
        {
            var program = context.Request.Headers.UserAgent.ToString().Split('/')[0];
            _logins[program] = Describe(context, list.Groups["prefix"].Value, list.Groups["namespace"].Value);
        }

        // kubectl reads the discovery documents first.
        context.Response.ContentType = "application/json";
        return context.Response.WriteAsync(path[path.LastIndexOf('/')..] switch
        {
            "/api" => """{"kind":"APIVersions","versions":["v1"]}""",
            "/apis" => """{"kind":"APIGroupList","apiVersion":"v1","groups":[]}""",
            "/v1" => """
                {"kind":"APIResourceList","groupVersion":"v1",
                 "resources":[{"name":"pods","namespaced":true,"kind":"Pod","verbs":["list"]}]}
                """,
            _ => """{"kind":"PodList","apiVersion":"v1","metadata":{},"items":[]}""",
        });
    }

    /// <summary>Like the API server, this takes each header line for one value, with or without commas.</summary>
    string Describe(HttpContext context, string prefix, string ns)
    {
        var impersonation =
            from header in context.Request.Headers
            let name = Uri.UnescapeDataString(header.Key.ToLowerInvariant())
            where name.StartsWith("impersonate-", StringComparison.Ordinal)
            select $"{name["impersonate-".Length..]}={string.Join('|', header.Value.AsEnumerable())}";
        var serverName = context.Features.Get<ISslStreamFeature>()?.SslStream.TargetHostName;
        string?[] parts =
        [
            Names.Single(name => PortOf(name) == context.Connection.LocalPort) + prefix,
            serverName is null or "" or "127.0.0.1" ? null : $"SNI={serverName}",
            context.Connection.ClientCertificate?.Subject,
            context.Request.Headers.Authorization,
            .. impersonation.Order(StringComparer.Ordinal),
            $"in {ns}",
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    async Task TunnelAsync(ConnectionContext connection)
    {
        var (input, output) = (connection.Transport.Input.AsStream(), connection.Transport.Output.AsStream());
        using var reader = new StreamReader(input);
        var isAuthorized = false;
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            isAuthorized |= line == $"Proxy-Authorization: Basic {LoginCase.Base64(ProxyUser)}";
        }

        var answer = isAuthorized ? "200 OK" : "407 Log in\r\nProxy-Authenticate: Basic\r\nConnection: close";
        await output.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {answer}\r\n\r\n"));
        if (isAuthorized)
        {
            using var server = new TcpClient();
            await server.ConnectAsync(IPAddress.Loopback, PortOf("tunneled"));
            await Task.WhenAny(input.CopyToAsync(server.GetStream()), server.GetStream().CopyToAsync(output));
        }
    }

    [GeneratedRegex("^(?<prefix>.*)/(api|apis/[^/]+)/[^/]+/namespaces/(?<namespace>[^/]*)/(pods|redisclusters)$")]
    private static partial Regex ListPath();
}
