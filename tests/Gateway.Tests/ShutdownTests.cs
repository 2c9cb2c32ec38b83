using System.Net;
using Slotwise.Testing;

namespace Slotwise.Gateway.Tests;

public sealed class ShutdownTests
{
    [Fact]
    public async Task On_SIGTERM_it_is_not_ready_accepts_for_a_while_waits_for_replies_and_exits_with_0()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        using var secret = new MountedSecret();
        await secret.WriteAsync(cluster.Settings.ToJson());
        var (port, healthPort) = (cluster.Settings.Routes[1].ListenPort, FreePort.Find());
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{healthPort}") };

        // As on a kernel without IPv6.
        using var gateway = SlotwiseProcess.Start(
            new Dictionary<string, string> { ["DOTNET_SYSTEM_NET_DISABLEIPV6"] = "1" }, "gateway", "--settings", secret.SettingsFile, "--seed", cluster[0].Ip, "--health-port", $"{healthPort}");
        await Eventually.HoldsAsync(async () => await ProbeAsync("/readyz") == HttpStatusCode.OK, "it is ready");
        using var idle = await Caller.ConnectAsync(port);
        using var waiting = await Caller.ConnectAsync(port);
        await Eventually.HoldsAsync(async () => await idle.AskAsync("GET jobs") == "$-1", "the cluster is up");
        await waiting.SendAsync("BLPOP jobs 0\r\n");

        var ending = gateway.TerminateAsync();
        await Eventually.HoldsAsync(async () => await ProbeAsync("/readyz") == HttpStatusCode.ServiceUnavailable, "it is not ready");
        Assert.Equal("+PONG", await Caller.AskAsync(port, "PING"));
        Assert.Null(await idle.ReadAsync());
        Assert.Null(await Caller.AskRouteAsync(port));
        Assert.Equal(HttpStatusCode.OK, await ProbeAsync("/healthz"));
        await cluster[0].SendAsync("RPUSH", "jobs", "last");

        Assert.Equal("*2\r\n$4\r\njobs\r\n$4\r\nlast\r\n", await waiting.ReadToEndAsync());
        idle.Dispose();
        waiting.Dispose();
        var result = await ending;
        Assert.Equal((0, ""), (result.ExitCode, result.Errors));
        Assert.All(result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => Assert.Contains("\"level\":\"information\"", line, StringComparison.Ordinal));
        Assert.DoesNotContain(LoopbackCluster.Password, result.Output, StringComparison.Ordinal);

        async Task<HttpStatusCode?> ProbeAsync(string path)
        {
            try
            {
                using var response = await http.GetAsync(path);
                return response.StatusCode;
            }
            catch (HttpRequestException)
            {
                return null;
            }
        }
    }

    [Fact]
    public async Task It_does_not_stay_for_its_load_balancer_when_the_servers_are_gone_too()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        var options = RunningGateway.Quick with { ShutdownDelay = TimeSpan.FromHours(1) };
        await using var gateway = await RunningGateway.StartAsync(cluster, options: options);
        var ending = gateway.EndAsync();
        Assert.True(await gateway.AnswersAsync());

        await cluster[0].KillAsync();

        await ending;
        Assert.False(await gateway.AnswersAsync());
    }

    [Fact]
    public async Task What_does_not_end_in_time_is_cut()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster, options: RunningGateway.Quick with { DrainTimeout = TimeSpan.FromMilliseconds(200) });
        using var silent = await Caller.ConnectAsync(gateway.AnyPort);
        using var slow = await Caller.ConnectAsync(gateway.AnyPort);
        await slow.SendAsync("PING\r\n*2\r\n$4\r\nECHO\r\n");
        Assert.Equal("+PONG", await slow.ReadAsync());

        await gateway.EndAsync();

        Assert.Null(await silent.ReadAsync());
        Assert.Null(await slow.ReadAsync());
    }
}
