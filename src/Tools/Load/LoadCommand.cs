using Slotwise.Applications;
using Slotwise.Tools.Status;
using Spectre.Console;

namespace Slotwise.Tools.Load;

/// <summary><c>slotwise load NAME</c>: writes to a cluster, and verifies every acknowledged write.</summary>
static class LoadCommand
{
    const int MaxConnections = 1000;
    const int MaxKeys = 10_000_000;
    const int MaxSeconds = 30 * 24 * 3600;
    const int MaxRate = 10_000_000;
    const int DefaultConnections = 16;
    const int DefaultRate = 1000;
    const int DefaultKeys = 10_000;

    public static Command Build()
    {
        var cluster = new ClusterArgument();
        var seconds = Number("--seconds", "How long to write [default: until Ctrl-C]", "N", 1, MaxSeconds);
        var rate = Number(
            "--rate", $"Total commands per second; 0 for no limit [default: {DefaultRate}]", "R", 0, MaxRate);
        var connections = Number(
            "--connections",
            $"How many commands may be on their way at a time [default: {DefaultConnections}]",
            "N",
            1,
            MaxConnections);
        var keys = Number(
            "--keys", $"How many keys to write, again and again [default: {DefaultKeys}]", "N", 1, MaxKeys);
        var replicaReads = new Option<bool>("--replica-reads") { Description = "Read samples back from replicas" };
        var map = new Option<string[]>("--map")
        {
            Description = "Where a server is reached from here, as behind a port-forward: ADDRESS:PORT=ADDRESS:PORT, "
                + "announced and reached; may be given several times",
            HelpName = "FROM=TO",
            DefaultValueFactory = _ => [],
        };
        var json = new Option<bool>("--json") { Description = "Print the final report as JSON, and nothing else" };

        var command = new Command(
            "load",
            "Writes numbered values to a RedisCluster for a while, and checks that every acknowledged one is there; "
            + "exits with 1 if not")
        {
            seconds, rate, connections, keys, replicaReads, map, json,
        };
        cluster.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var options = new LedgerOptions
            {
                Prefix = $"slotwise-load:{Guid.NewGuid():N}"[..22],
                Rate = result.GetValue(rate) is 0 ? null : result.GetValue(rate) ?? DefaultRate,
                Writers = result.GetValue(connections) ?? DefaultConnections,
                Keys = result.GetValue(keys) ?? DefaultKeys,
                ReadFrom = result.GetValue(replicaReads) ? ReadFrom.Replica : ReadFrom.Master,
            };
            var endpoints = EndpointMap.Parse(result.GetRequiredValue(map));
            if (options.Keys < options.Writers * LedgerLayout.KeysPerWriter)
            {
                throw new UserErrorException($"--keys {options.Keys}: must be at least {LedgerLayout.KeysPerWriter} for each of the {options.Writers} connections, {options.Writers * LedgerLayout.KeysPerWriter}");
            }

            await using var reader = await cluster.OpenAsync(result, cancellationToken);
            var credentials = await reader.FindClientLoginAsync(cancellationToken);
            TimeSpan? duration = result.GetValue(seconds) is { } length ? TimeSpan.FromSeconds(length) : null;
            var run = new LoadRun(reader.ReadAsync, credentials, endpoints, options, duration, TimeProvider.System);
            var report = await RunAsync(run, result.GetValue(json), result.InvocationConfiguration.Output, cancellationToken);
            return report.IsClean ? 0 : throw new UserErrorException(LoadText.Verdict(report));
        });
        return command;
    }

    static async Task<LedgerReport> RunAsync(LoadRun run, bool json, TextWriter output, CancellationToken cancellationToken)
    {
        LedgerReport? report = null;
        if (json)
        {
            report = await run.RunAsync(_ => { }, cancellationToken);
            output.WriteLine(LoadJson.Write(report));
            return report;
        }

        if (Console.IsOutputRedirected)
        {
            report = await run.RunAsync(
                progress =>
                {
                    output.WriteLine(LoadText.Line(progress));
                    output.Flush();
                },
                cancellationToken);
        }
        else
        {
            await AnsiConsole.Live(new Text("")).AutoClear(true).Overflow(VerticalOverflow.Crop).StartAsync(async screen =>
                report = await run.RunAsync(progress => screen.UpdateTarget(LoadView.Build(progress)), cancellationToken));
        }

        output.Write(TextLayout.Fit(LoadText.Full(report!)));
        if (report!.IsClean)
        {
            output.WriteLine(LoadText.Verdict(report));
        }

        return report;
    }

    static Option<int?> Number(string name, string description, string helpName, int min, int max) =>
        new Option<int?>(name) { Description = description, HelpName = helpName }.Within(min, max);
}
