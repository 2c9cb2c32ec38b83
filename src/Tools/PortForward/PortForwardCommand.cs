using Slotwise.Tools.Live;

namespace Slotwise.Tools.PortForward;

/// <summary><c>slotwise port-forward NAME</c>: exposes every server on a loopback port, via the API server.</summary>
static class PortForwardCommand
{
    public static Command Build()
    {
        var (where, login) = (new LiveOptions(), new LoginOptions());
        var name = new Argument<string>("NAME") { Description = "The name of the RedisCluster" };
        var port = new Option<int>("--port", "-p")
        {
            Description = "The local port that clients connect to first; 0 for any that is free",
            HelpName = "PORT",
            DefaultValueFactory = _ => 6379,
        }.Within(0, ushort.MaxValue);

        var command = new Command("port-forward", "Lets clients on this machine use a RedisCluster through the API server, until Ctrl-C") { name, port };
        where.AddTo(command);
        login.AddTlsTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            try
            {
                var tls = await login.FindTlsAsync(result, cancellationToken);
                var (configuration, cluster) = where.Locate(result, result.GetRequiredValue(name));
                using var api = new LiveApi(configuration);
                var text = new ForwardText(cluster, result.InvocationConfiguration.Output, result.InvocationConfiguration.Error, [.. where.GivenForKubectl(result)]);
                await new ClusterForward(api, cluster, tls, text).RunAsync(result.GetValue(port), cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                // Ctrl-C is the normal way to exit.
            }

            return 0;
        });
        return command;
    }
}
