using System.Text.Json;
using Slotwise.Tools.Live;
using Slotwise.Tools.Status;
using Slotwise.Tools.Traffic;
using Spectre.Console;

namespace Slotwise.Tools.Top;

/// <summary><c>slotwise top NAME</c>: what the servers spend their time on, and for whom.</summary>
sealed class TopCommand(ClusterPictures pictures, ServerSessions sessions)
{
    /// <summary>Pods and slots seldom change, and reading them costs more than polling the traffic.</summary>
    const int LooksPerListing = 5;

    /// <summary>The pause between polls, per client: about 100 times what listing it twice costs the server.</summary>
    static readonly TimeSpan RestPerClient = TimeSpan.FromMilliseconds(0.5);
    static readonly TimeSpan LeastRest = TimeSpan.FromSeconds(1);

    readonly TrafficWatch _watch = new(pictures.Live.Api, pictures.Live.Name.Namespace);
    List<AskedServer> _servers = [];
    IReadOnlyList<HotKey>? _monitored;
    TimeSpan _rest;
    int _looks;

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
            await using var pictures = await cluster.OpenAsUserAsync(result, token);
            pictures.MostAsked = 12;
            var login = await pictures.FindClientLoginAsync(token);
            await using var sessions = new ServerSessions(login, ServerSessions.UsualPatience);
            var top = new TopCommand(pictures, sessions);
            var report = await top.LookAsync(result.GetValue(monitor), token);
            if (result.GetValue(format) is null && !Console.IsOutputRedirected)
            {
                await top.ShowLiveAsync(report, token);
            }

            await result.InvocationConfiguration.Output.WriteAsync(result.GetValue(format) == "json"
                ? JsonSerializer.Serialize(report, TopJson.Default.TopReport) + "\n"
                : TopText.Write(report, TextLayout.TerminalWidth ?? TextLayout.Standard, height: null));
            return report.Shards is [] ? 1 : 0;
        });
        return command;
    }

    /// <summary>Refreshes the view until Ctrl-C. The last report stays on the screen.</summary>
    Task ShowLiveAsync(TopReport first, CancellationToken token) => AnsiConsole.Live(Text.Empty)
        .Cropping(VerticalOverflowCropping.Bottom)
        .StartAsync(async screen =>
        {
            for (var report = first; ; report = await LookAsync(monitor: null, token))
            {
                var text = TopText.Write(report, AnsiConsole.Profile.Width, AnsiConsole.Profile.Height);
                screen.UpdateTarget(new Text(text.TrimEnd()));
                await Task.Delay(_rest, token);
            }
        });

    async Task<TopReport> LookAsync(int? monitor, CancellationToken token)
    {
        var gaps = new Gaps();
        try
        {
            _servers = _looks++ % LooksPerListing == 0 ? sessions.Of(await pictures.ReadServersAsync(token)) : _servers;
        }
        catch (Exception error) when (_servers.Count > 0 && ErrorText.TryDescribe(error) is { } line)
        {
            gaps.Add(null, $"new pods: {line}");
        }

        var traffic = await _watch.LookAsync(_servers, monitor, gaps, token);
        if (monitor is null && _monitored is null && traffic.Servers.Any(server => server.HotKeys is null))
        {
            gaps.Add(null, "hot keys, which only MONITOR can find on these servers: add --monitor 1");
        }

        var clients = traffic.Servers.Select(server => server.Clients.Count).DefaultIfEmpty().Max();
        _rest = LeastRest + (RestPerClient * clients);
        var report = TopReport.Of($"{pictures.Live.Name}", traffic, gaps.Lines);
        if (monitor is not null)
        {
            _monitored = [.. report.HotKeys.Select(key => key with { Means = $"{key.Means} at the start" })];
        }

        return report.HotKeys is [] && _monitored is not null ? report with { HotKeys = _monitored } : report;
    }
}
