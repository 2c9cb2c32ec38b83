using System.Diagnostics;
using System.Globalization;

namespace Slotwise.LocalKubernetes.Clusters;

/// <summary>The network namespace of a host: all packets of its pods pass through it, whomever they are for. Each thing that is wrong is an nftables table.</summary>
sealed class HostNetwork(LocalCluster cluster, ClusterHost host)
{
    const string Loss = "loss";

    /// <summary>For <see cref="NetworkNamespace.Enter"/>.</summary>
    public string NamespacePath => $"/proc/{cluster.FirstProcess}/root/run/netns/{host.Name}";

    /// <summary>Sets in one step what the host's card loses. The host and its pods still reach each other.</summary>
    public Task IsolateAsync(Traffic lost, CancellationToken cancellationToken)
    {
        string[] incoming = lost is Traffic.Incoming or Traffic.All ? ["iifname \"eth0\""] : [];
        string[] outgoing = lost is Traffic.Outgoing or Traffic.All ? ["oifname \"eth0\""] : [];
        return DropAsync($"cut/{host.Address}/card", [.. incoming, .. outgoing], cancellationToken);
    }

    /// <summary>Loses everything between two ends without an answer, in connections that exist as in new ones.</summary>
    public Task CutAsync(LinkEnd one, LinkEnd other, CancellationToken cancellationToken) =>
        DropAsync($"cut/{one.Name}/{other.Name}", [$"{one.From} {other.To}", $"{other.From} {one.To}"], cancellationToken);

    /// <summary>Mends the links of one end: those to the others, whichever of both was cut from the other, or all.</summary>
    public async Task MendAsync(string end, IReadOnlyCollection<string> others, CancellationToken cancellationToken)
    {
        foreach (var line in (await RunAsync("nft list tables ip", "", cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var table = line.Split(' ')[^1];
            if (table.Split('/') is ["cut", var one, var other] && ((one == end && IsMeant(other)) || (other == end && IsMeant(one))))
            {
                await RunAsync("nft -f -", $"delete table ip {table}", cancellationToken);
            }
        }

        bool IsMeant(string name) => others.Count == 0 || others.Contains(name);
    }

    /// <summary>Loses a part of what the host's pods send and get, at random.</summary>
    public Task LoseAsync(int percent, CancellationToken cancellationToken)
    {
        var some = string.Create(CultureInfo.InvariantCulture, $"numgen random mod 100 <= {percent - 1}");
        return DropAsync(Loss, percent == 0 ? [] : [$"ip saddr {host.Pods} ip daddr != {host.Gateway} {some}", $"ip daddr {host.Pods} ip saddr != {host.Gateway} {some}"], cancellationToken);
    }

    /// <summary>The card that leads to a pod of this host.</summary>
    /// <exception cref="CommandException">The pod has just ended.</exception>
    public async Task<string> CardAsync(string address, CancellationToken cancellationToken)
    {
        var route = (await RunAsync($"ip -o route get {address}", "", cancellationToken)).Split(' ');
        return route is [_, "dev", var card, ..] ? card : throw new CommandException($"the pod with the address {address} is not on the network of {host.Name} any more; try again when the next one runs");
    }

    /// <summary>Replaces a table by one that drops what one of the rules matches.</summary>
    async Task DropAsync(string table, IEnumerable<string> matches, CancellationToken cancellationToken)
    {
        var rules = string.Join("; ", matches.Select(match => $"{match} drop"));
        var chains = string.Concat(((string[])["input", "forward", "output"]).Select(hook => $"chain {hook} {{ type filter hook {hook} priority 0; {rules}; }}\n"));
        await RunAsync("nft -f -", $"add table ip {table}\ndelete table ip {table}\n{(rules.Length == 0 ? "" : $"table ip {table} {{\n{chains}}}")}\n", cancellationToken);
    }

    async Task<string> RunAsync(string command, string input, CancellationToken cancellationToken)
    {
        // The first process of the cluster sees the names of the hosts' network namespaces.
        string[] arguments = ["--target", $"{cluster.FirstProcess}", "--mount", "nsenter", $"--net=/run/netns/{host.Name}", .. command.Split(' ')];
        using var process = Process.Start(new ProcessStartInfo("nsenter", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true })!;
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var errors = process.StandardError.ReadToEndAsync(cancellationToken);
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode == 0 ? output : throw new CommandException($"`{command}` failed on {host.Name}: {(await errors).Trim()}");
    }
}
