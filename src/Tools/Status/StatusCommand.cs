namespace Slotwise.Tools.Status;

/// <summary><c>slotwise status [NAME]</c>: shows a cluster's state, once or live, or lists all clusters.</summary>
static class StatusCommand
{
    public static Command Build()
    {
        var cluster = new ClusterArgument(isOptional: true);
        var all = new Option<bool>("--all-namespaces", "-A") { Description = "Without NAME: list the clusters of all namespaces" };
        var watch = new Option<bool>("--watch", "-w") { Description = "Keep showing it, until Ctrl-C" };
        var untilReady = new Option<bool>("--until-ready") { Description = "Exit when the cluster is Ready" };
        var timeout = new Option<int>("--timeout")
        {
            Description = "With --until-ready: fail after that many seconds",
            HelpName = "SECONDS",
            DefaultValueFactory = _ => 300,
        }.Within(1, int.MaxValue, "at least 1 second");
        var format = JsonOutput.NewOption();

        var command = new Command("status", "Shows the state and progress of a RedisCluster. Without NAME: lists them")
        {
            all, watch, untilReady, timeout, format,
        };
        cluster.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var output = result.InvocationConfiguration.Output;
            var isOnce = !result.GetValue(watch) && !result.GetValue(untilReady);
            var isJson = result.GetValue(format) == "json";
            if (isJson && !isOnce)
            {
                throw new UserErrorException("-o json prints once: leave out --watch and --until-ready");
            }

            if (!cluster.IsNamed(result))
            {
                output.Write(isOnce
                    ? await cluster.ListAsync(result, result.GetValue(all), isJson, cancellationToken)
                    : throw new UserErrorException("--watch and --until-ready follow one cluster: give its NAME"));
                return 0;
            }

            if (result.GetValue(all))
            {
                throw new UserErrorException("--all-namespaces lists clusters: leave out NAME, or give its namespace with -n");
            }

            await using var reader = await cluster.OpenAsync(result, cancellationToken);
            if (isOnce)
            {
                var snapshot = await reader.ReadAsync(cancellationToken);
                output.Write(isJson
                    ? StatusJson.Of(snapshot)
                    : CommandHints.AddContext(ClusterText.Full(snapshot, TextLayout.TerminalWidth)));
                return 0;
            }

            TimeSpan? bound = result.GetValue(untilReady) ? TimeSpan.FromSeconds(result.GetValue(timeout)) : null;
            var watcher = new ClusterWatch(reader.ReadAsync, TimeProvider.System, bound);
            await (Console.IsOutputRedirected ? watcher.WriteLinesAsync(output, cancellationToken) : watcher.ShowLiveAsync(cancellationToken));
            return 0;
        });
        return command;
    }
}
