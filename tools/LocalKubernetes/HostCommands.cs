using System.CommandLine;
using Slotwise.LocalKubernetes.Clusters;

namespace Slotwise.LocalKubernetes;

/// <summary>What can go wrong with a host, on demand: <c>localkube host off</c>, <c>on</c>, <c>cut</c>, <c>mend</c>, <c>loss</c>.</summary>
static class HostCommands
{
    static readonly Argument<string> Host = new("HOST") { Description = "The Node's name." };

    static readonly Argument<string[]> Others = new("OTHER") { Description = "Other hosts or zones. None, and no option: all other hosts.", Arity = ArgumentArity.ZeroOrMore };

    static readonly Option<bool> Server = new("--server") { Description = "The line to the API server, of the host's kubelet and of its pods." };

    static readonly Option<bool> Machine = new("--machine") { Description = "The link of its pods to this machine, such as to an operator that runs here. The host's own probes go on." };

    public static Command Create()
    {
        var percent = new Argument<int>("PERCENT") { Description = "Of its pods' packets, in both directions; 0 ends it." };
        percent.Validators.Add(result =>
        {
            if (result.Tokens is [var given] && int.TryParse(given.Value, out var number) && number is < 0 or > 100)
            {
                result.AddError($"PERCENT {number}: from 0 to 100");
            }
        });
        return new("host", "What can go wrong with a host.")
        {
            Command("off", "The power goes: every process on the host is killed at once, and nothing is reported.", [], (cluster, host, _, cancellationToken) =>
                new ClusterScript(cluster.Name).RunAsync(["off", host.Name], cancellationToken)),
            Command("on", "The power comes back: the host boots, and starts the pods again that are still bound to it.", [], (cluster, host, _, cancellationToken) =>
                new ClusterScript(cluster.Name).RunAsync(["on", host.Name], cancellationToken)),
            Command("shutdown", "The pods get 15 s to end, and then the power goes.", [], (cluster, host, _, token) =>
                new ClusterScript(cluster.Name).RunAsync(["shutdown", host.Name], token)),
            Command("cut", "Cuts the network between a host and others: what is sent is lost without an answer. Its processes live on.", [Others, Server, Machine], (cluster, host, parsed, cancellationToken) =>
                HostLinks.CutAsync(cluster, host, Ends(parsed) is { Count: > 0 } ends ? ends : [HostLinks.Hosts], cancellationToken)),
            Command("mend", "Mends what was cut; without others and options, all of it.", [Others, Server, Machine], (cluster, host, parsed, cancellationToken) =>
                HostLinks.MendAsync(cluster, host, Ends(parsed), cancellationToken)),
            Command("loss", "Loses a part of what the host's pods send and get, at random.", [percent], (cluster, host, parsed, cancellationToken) =>
                new HostNetwork(cluster, host).LoseAsync(parsed.GetValue(percent), cancellationToken)),
        };
    }

    static List<string> Ends(ParseResult parsed) =>
    [
        .. parsed.GetValue(Others) ?? [],
        .. parsed.GetValue(Server) ? [HostLinks.Server] : Array.Empty<string>(),
        .. parsed.GetValue(Machine) ? [HostLinks.Machine] : Array.Empty<string>(),
    ];

    static Command Command(string name, string description, IEnumerable<Symbol> symbols, Func<LocalCluster, ClusterHost, ParseResult, CancellationToken, Task> run) =>
        ClusterCommand.Create(name, description, [Host, .. symbols], (cluster, parsed, cancellationToken) => run(cluster, cluster.Host(parsed.GetRequiredValue(Host)), parsed, cancellationToken));
}
