using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Slotwise.Testing;

namespace Slotwise.Tools.Tests.PortForward;

[Trait("Needs", "Linux")]
public sealed class PortForwardTests
{
    const string Tls = """, "tls": {"secretName": "certificate"}""";

    static readonly string[] Names = ["*.sample-nodes.default.svc", "sample.default.svc"];

    readonly int _port = FreePort.Find();

    [Fact]
    public async Task It_says_how_to_connect_leads_redirections_to_each_of_1000_pods_and_ends_when_asked()
    {
        await using var api = await ForwardingApi.StartAsync(1000, """, "auth": {"enabled": true, "passwordSecret": {"name": "mine", "key": "redis.password"}}""");
        using var forward = await StartAsync(api);

        var (second, last) = (await FollowAsync("10.1.0.1"), await FollowAsync("sample-999-0.sample-nodes.default.svc"));
        Assert.Equal("+sample-1-0", await AskAsync(second, "WHO"));
        Assert.Equal("+sample-999-0", await AskAsync(last, "WHO"));
        Assert.Equal("-MOVED 1 sample-1-0.sample-nodes.other.svc:6379", await AskAsync(_port, "GO sample-1-0.sample-nodes.other.svc"));
        var large = new string('x', 1 << 20);
        Assert.Equal($"+{large}", await AskAsync(last, large));

        using var idle = new TcpClient(IPAddress.Loopback.ToString(), second);
        var result = await forward.TerminateAsync();
        var lines = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(("", 0, 1004), (result.Errors, result.ExitCode, lines.Length));
        Assert.Equal(
            [
                $"Forwarding 127.0.0.1:{_port} to default/sample, until Ctrl-C.",
                "Connect with any cluster client, without TLS:",
                $$"""  export REDISCLI_AUTH="$(kubectl --kubeconfig {{api.Server.Kubeconfig}} get secret mine -n default -o 'jsonpath={.data.redis\.password}' | base64 -d)" """.TrimEnd(),
                $"  redis-cli -c -p {_port}",
            ],
            lines[..4]);
        Assert.Contains($"Pod sample-999-0 is at 127.0.0.1:{last}", lines);
    }

    [Fact]
    public async Task A_port_follows_its_pod_and_a_new_pod_gets_one()
    {
        await using var api = await ForwardingApi.StartAsync(2);
        using var forward = await StartAsync(api);
        var port = await FollowAsync("10.1.0.1");

        api.SetPod("sample-1-0", "fd00::9");
        api.SetPod("sample-2-0", "10.1.0.2");

        Assert.Equal("+sample-2-0", await AskAsync(await FollowAsync("10.1.0.2"), "WHO"));
        Assert.Equal((port, port), (await FollowAsync("fd00:0::9"), await FollowAsync("10.1.0.1")));
        api.SetPod("sample-0-0", "10.1.0.1");
        await Eventually.HoldsAsync(async () => await AskAsync(await FollowAsync("10.1.0.1"), "WHO") == "+sample-0-0", "a reused address leads to its new pod");
    }

    [Fact]
    public async Task The_first_port_leads_to_the_member_that_answers_and_a_failed_forward_closes_its_connection()
    {
        await using var api = await ForwardingApi.StartAsync(4);
        (api.Dead["sample-0-0"], api.Dead["sample-1-0"], api.Dead["sample-2-0"]) = (false, true, false);
        using var forward = await StartAsync(api);

        Assert.Equal("+sample-3-0", await AskAsync(_port, "WHO"));
        Assert.Null(await AskAsync(_port, "BREAK"));
        Assert.Null(await AskAsync(await FollowAsync("10.1.0.0"), "WHO"));

        Assert.Contains(
            "slotwise: pod sample-0-0 cannot be reached (nothing listens on port 6379): if that lasts, "
                + $"see slotwise status sample -n default --kubeconfig {api.Server.Kubeconfig}\n",
            (await forward.TerminateAsync()).Errors);
    }

    [Fact]
    public async Task It_goes_on_when_the_API_server_is_back()
    {
        await using var api = await ForwardingApi.StartAsync(2);
        using var forward = await StartAsync(api);

        api.GoAway();
        Assert.Null(await AskAsync(_port, "WHO"));

        // Only the watch reports the recovery, and it may start after the first connection has failed.
        await forward.WaitForErrorAsync("trying again every second");
        api.ComeBack();
        api.SetPod("sample-2-0", "10.1.0.2");

        Assert.Equal("+sample-2-0", await AskAsync(await FollowAsync("10.1.0.2"), "WHO"));
        var result = await forward.TerminateAsync();
        Assert.Equal(0, result.ExitCode);
        Assert.Contains("cannot reach the Kubernetes API server", result.Errors);
        Assert.EndsWith("slotwise: the API server answers again\n", result.Errors);
    }

    [Fact]
    public async Task It_waits_for_a_cluster_without_pods_and_follows_it_to_TLS()
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = authority.Issue(Names);
        await using var api = await ForwardingApi.StartAsync(0);
        using var forward = Start(api);
        await Eventually.HoldsAsync(IsListeningAsync, "it listens");
        Assert.Null(await AskAsync(_port, "WHO"));

        api.Certificate = X509Certificate2.CreateFromPem(certificate, key);
        api.SetSecret("certificate", ("tls.crt", certificate), ("tls.key", key), ("ca.crt", authority.Root));
        api.SetSpec(Tls);
        api.SetPod("sample-0-0", "10.1.0.0");

        await Eventually.HoldsAsync(async () => await AskAsync(_port, "WHO") == "+sample-0-0", "the server answers");
        Assert.StartsWith("slotwise: no pod of sample runs: ", (await forward.TerminateAsync()).Errors);
    }

    [Fact]
    public async Task Roots_for_a_cluster_without_TLS_are_refused()
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await using var api = await ForwardingApi.StartAsync(1);
        var file = $"{api.Server.Kubeconfig}.root";
        await File.WriteAllTextAsync(file, authority.Root);

        await AssertRefusedAsync(Start(api, ["--ca-file", file]), "--ca-file: sample has no TLS (spec.tls is not set)");
    }

    [Fact]
    public async Task Without_the_Secrets_it_needs_the_right_roots()
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        using var stranger = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = authority.Issue(Names);
        await using var api = await ForwardingApi.StartAsync(1, Tls);
        api.Certificate = X509Certificate2.CreateFromPem(certificate, key);
        string[] own = ["--cert-file", Written("crt", certificate), "--key-file", Written("key", key)];

        await AssertRefusedAsync(
            Start(api),
            "sample has TLS, and key ca.crt of Secret certificate cannot be read: "
            + "give the CA certificates with --ca-file FILE");
        await AssertRefusedAsync(Start(api, ["--ca-file", Written("stranger", stranger.Root), .. own]), "TLS with pod sample-0-0 fails (");
        using var forward = await StartAsync(api, ["--ca-file", Written("root", authority.Root), .. own]);

        string Written(string name, string text)
        {
            File.WriteAllText($"{api.Server.Kubeconfig}.{name}", text);
            return $"{api.Server.Kubeconfig}.{name}";
        }
    }

    [Theory]
    [InlineData("/sample", 404, "RedisCluster")]
    [InlineData("/pods", 403, "you may not list pods in namespace default: ask for a role")]
    [InlineData("/portforward", 403, "you may not forward ports in namespace default: ask for a role that allows get and create on pods/portforward")]
    [InlineData("a watch", 403, "you may not watch pods in namespace default: ask for a role")]
    public async Task A_refusal_ends_it_with_one_line(string path, int code, string line)
    {
        await using var api = await ForwardingApi.StartAsync(3);
        api.MayWatch = false;
        api.Server.Refuse = asked => asked.EndsWith(path, StringComparison.Ordinal) ? (code, "", "no") : null;

        await AssertRefusedAsync(Start(api), line);
    }

    [Fact]
    public async Task A_taken_port_ends_it_with_one_line()
    {
        await using var api = await ForwardingApi.StartAsync(3);
        using var other = new TcpListener(IPAddress.Any, _port);
        other.Start();

        await AssertRefusedAsync(Start(api), $"--port {_port}: is taken by another program: give another one, or --port 0 for any that is free");
    }

    static async Task AssertRefusedAsync(SlotwiseProcess forward, string line)
    {
        using (forward)
        {
            var result = await forward.EndAsync();
            Assert.Equal(1, result.ExitCode);
            Assert.Contains(line, Assert.Single(result.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
        }
    }

    // Null where the connection is closed instead.
    static async Task<string?> AskAsync(int port, string line)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, port, late.Token);
            using var reader = new StreamReader(client.GetStream());
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(line + "\r\n"), late.Token);
            return await reader.ReadLineAsync(late.Token);
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            return null;
        }
    }

    async Task<bool> IsListeningAsync()
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, _port).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return client.Connected;
    }

    // The local port that a redirection to this host leads to.
    async Task<int> FollowAsync(string host)
    {
        const string Local = "-MOVED 1 127.0.0.1:";
        string? reply = null;
        await Eventually.HoldsAsync(async () => (reply = await AskAsync(_port, $"GO {host}"))?.StartsWith(Local, StringComparison.Ordinal) == true, $"{host} has a local port");
        return int.Parse(reply![Local.Length..], CultureInfo.InvariantCulture);
    }

    SlotwiseProcess Start(ForwardingApi api, params string[] more) =>
        SlotwiseProcess.Start(["port-forward", "sample", "--port", $"{_port}", "--kubeconfig", api.Server.Kubeconfig, .. more]);

    async Task<SlotwiseProcess> StartAsync(ForwardingApi api, params string[] more)
    {
        var forward = Start(api, more);
        await Eventually.HoldsAsync(
            async () => forward.IsRunning ? await AskAsync(_port, "PING") == "+PING" : throw new InvalidOperationException($"{await forward.EndAsync()}"),
            "a server answers");
        return forward;
    }
}
