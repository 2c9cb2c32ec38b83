using System.Text.Json;
using Slotwise.Tools.Live;
using Slotwise.Tools.Status;
using Slotwise.Tools.Traffic;
using Spectre.Console;

namespace Slotwise.Tools.Top;

/// <summary><c>slotwise top NAME</c>: what the servers spend their time on, and for whom.</summary>
sealed class TopCommand(ClusterReader reader, ServerSessions sessions)
{
    /// <summary>Pods and slots seldom change, and reading them costs more than polling the traffic.</summary>
    const int PollsPerListing = 5;

    /// <summary>
    /// The pause between polls, per client connection. It is about 100 times the server time that a poll's two CLIENT
    /// LIST commands take for one connection.
    /// </summary>
    static readonly TimeSpan PausePerClient = TimeSpan.FromMilliseconds(0.5);
    static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    static readonly TimeSpan KeyInterval = TimeSpan.FromMilliseconds(50);

    readonly TrafficWatch _watch = new(reader.Live.Api, reader.Live.Name.Namespace);
    List<ServerClient> _servers = [];
    IReadOnlyList<HotKey>? _monitored;
    TimeSpan _pause;
    int _polls;

    public static Command Build()
    {
        var (cluster, monitor) = (new ClusterArgument(), TrafficWatch.NewMonitorOption());
        var format = new Option<string>("--output", "-o") { Description = "Print once, in this format" }
            .AcceptOnlyFromAmong("text", "json");
        var command = new Command("top", "Shows the load of a RedisCluster: shards, commands, hot keys and clients")
        {
            monitor, format,
        };
        cluster.AddTo(command);
        command.SetAction(async (result, token) =>
        {
            await using var reader = await cluster.OpenAsUserAsync(result, token);
            reader.MaxQueried = 12;
            var login = await reader.FindClientLoginAsync(token);
            await using var sessions = new ServerSessions(login, ServerSessions.DefaultTimeout);
            var top = new TopCommand(reader, sessions);
            var report = await top.PollAsync(result.GetValue(monitor), token);
            if (result.GetValue(format) is null && !Console.IsOutputRedirected)
            {
                await top.ShowLiveAsync(report, token);
                return 0;
            }

            result.InvocationConfiguration.Output.Write(result.GetValue(format) == "json"
                ? JsonSerializer.Serialize(report, TopJson.Default.TopReport) + "\n"
                : TopText.Write(report, TextLayout.TerminalWidth ?? TextLayout.DefaultWidth, height: null));
            return report.Shards is [] ? 1 : 0;
        });
        return command;
    }

    /// <summary>Refreshes the view until q or Ctrl-C is pressed. The last report stays on the screen.</summary>
    async Task ShowLiveAsync(TopReport first, CancellationToken token)
    {
        using var quit = CancellationTokenSource.CreateLinkedTokenSource(token);
        var showing = AnsiConsole.Live(Text.Empty).Cropping(VerticalOverflowCropping.Bottom).StartAsync(async screen =>
        {
            for (var report = first; ; report = await PollAsync(monitor: null, quit.Token))
            {
                var text = TopText.Write(report, AnsiConsole.Profile.Width, AnsiConsole.Profile.Height);
                screen.UpdateTarget(new Text(text.TrimEnd()));
                await Task.Delay(_pause, quit.Token);
            }
        });
        while (!showing.IsCompleted && !WasQuitPressed())
        {
            await Task.WhenAny(showing, Task.Delay(KeyInterval, CancellationToken.None));
        }

        await quit.CancelAsync();
        try
        {
            await showing;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // The user has pressed q.
        }
    }

    static bool WasQuitPressed() =>
        !Console.IsInputRedirected && Console.KeyAvailable && Console.ReadKey(intercept: true).KeyChar is 'q' or 'Q';

    async Task<TopReport> PollAsync(int? monitor, CancellationToken token)
    {
        var gaps = new DataGaps();
        try
        {
            _servers = _polls++ % PollsPerListing == 0 ? sessions.Of(await reader.ReadServersAsync(token)) : _servers;
        }
        catch (Exception error) when (_servers.Count > 0 && ErrorText.TryDescribe(error) is { } line)
        {
            gaps.Add(null, $"new pods: {line}");
        }

        var traffic = await _watch.PollAsync(_servers, monitor, gaps, token);
        if (monitor is null && _monitored is null && traffic.Servers.Any(server => server.HotKeys is null))
        {
            gaps.Add(null, "hot keys, which only MONITOR can find on these servers: add --monitor 1");
        }

        var clients = traffic.Servers.Select(server => server.Clients.Count).DefaultIfEmpty().Max();
        _pause = MinPause + (PausePerClient * clients);
        var report = TopReport.Of($"{reader.Live.Name}", traffic, gaps.Lines);
        if (monitor is not null)
        {
            _monitored = [.. report.HotKeys.Select(key => key with { Means = $"{key.Means} at the start" })];
        }

        return report.HotKeys is [] && _monitored is not null ? report with { HotKeys = _monitored } : report;
    }
}
