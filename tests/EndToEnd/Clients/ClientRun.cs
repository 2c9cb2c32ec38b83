using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Clients;

/// <summary>Takes one cluster through all events, with an application of every library inside and outside. It runs once, when the first test asks.</summary>
public sealed class ClientRun(KubernetesFixture kubernetes)
{
    public const string Failover = "failover";

    public static readonly string[] Sides = ["inside", "outside"];

    internal static readonly (string Name, Func<ClientCluster, Task> HappenAsync)[] Events =
    [
        ("start", _ => Task.CompletedTask),
        ("rolling restart", cluster => cluster.RestartAsync()),
        (Failover, cluster => cluster.KillMasterAsync()),
        ("3 to 4 shards", cluster => cluster.ScaleAsync(4)),
        ("4 to 3 shards", cluster => cluster.ScaleAsync(3)),
        ("gateway restart", cluster => cluster.RestartGatewayAsync()),
    ];

    /// <summary>Ten applications and eight servers share the processors.</summary>
    static readonly TimeSpan BetweenRounds = TimeSpan.FromMilliseconds(200);

    /// <summary>After an event, every subscription is back and every server is in use within this time. go-redis shuns a server for 15 s after it has failed.</summary>
    static readonly TimeSpan ReturnsWithin = TimeSpan.FromSeconds(45);

    static readonly string Report = Path.Combine(Repository.Root, "dist/clients.md");

    readonly Dictionary<(string Library, string Side, string Event), Experience> _experiences = [];
    Task? _run;

    internal async Task<Experience> ExperienceAsync(string library, string side, string happened)
    {
        // A run that breaks off leaves the verdicts of the events before.
        await (_run ??= RunAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!_experiences.ContainsKey((library, side, happened)))
        {
            await _run;
        }

        return _experiences[(library, side, happened)];
    }

    async Task RunAsync()
    {
        await using var ns = await TestNamespace.CreateAsync(kubernetes, "clients");
        var shop = new ClientCluster(ns);
        var outside = await shop.CreateAsync();
        var clients = (
            from library in ClientLibrary.All
            where !library.IsMissing
            from side in Sides
            let application = side == "inside"
                ? new Application(library, Binding.Create(shop.Cluster, library.User))
                : new Application(library, Binding.Create(shop.Cluster, library.User, outside), shop.HostsFile)
            select (Library: library.Name, Side: side, Application: application, Workload: new Workload($"{library.Name}-{side}", application))).ToList();
        try
        {
            var workloads = clients.ConvertAll(client => client.Workload);
            await Task.WhenAll(workloads.Select(workload => workload.BeginAsync()));
            await File.WriteAllTextAsync(Report, $"{Experience.Heading}\n");
            foreach (var (happened, happenAsync) in Events)
            {
                await UnderLoadAsync(workloads, async () =>
                {
                    await happenAsync(shop);
                    await WaitForReturnAsync(shop, workloads);
                });
                var keys = await shop.KeysAsync();
                foreach (var (library, side, _, workload) in clients)
                {
                    var experience = _experiences[(library, side, happened)] = workload.Close(keys);
                    await File.AppendAllTextAsync(Report, $"| {library} | {side} | {happened} | {experience} |\n");
                }
            }
        }
        finally
        {
            clients.ForEach(client => client.Application.Dispose());
        }
    }

    static async Task UnderLoadAsync(List<Workload> workloads, Func<Task> act)
    {
        var acting = act();
        await Task.WhenAll(workloads.Select(async workload =>
        {
            while (!acting.IsCompleted)
            {
                await workload.RunRoundAsync();
                await Task.Delay(BetweenRounds);
            }
        }));
        await acting;
    }

    /// <summary>Waits until all applications get messages on all channels, read from every replica and send EVALSHA to every master. Notes what they do not.</summary>
    static async Task WaitForReturnAsync(ClientCluster shop, List<Workload> workloads)
    {
        var start = Stopwatch.GetTimestamp();
        var rounds = workloads.ToDictionary(workload => workload, workload => workload.Round);
        var seen = new List<(string Address, bool IsMaster, string[] Commands)>();
        Dictionary<Workload, List<string>> lacks;
        do
        {
            var servers = await shop.WatchAsync();
            seen.AddRange(servers);
            lacks = workloads.ToDictionary(workload => workload, workload => (List<string>)
            [
                .. workload.SilentSince(rounds[workload]).Select(channel => $"no message arrives on {channel}"),
                .. from server in servers
                   let command = server.IsMaster ? "EVALSHA" : "GET"
                   let lines = seen.Where(look => look.Address == server.Address && look.IsMaster == server.IsMaster).SelectMany(look => look.Commands)
                   where !lines.Any(line => line.Contains($"] \"{command}\" ", StringComparison.OrdinalIgnoreCase)
                       && line.Contains($":{workload.Name}:{(server.IsMaster ? "count" : "old")}\"", StringComparison.Ordinal))
                   select $"the {(server.IsMaster ? "master" : "replica")} {server.Address} gets no {command}",
            ]);
        }
        while (lacks.Values.Any(lack => lack.Count > 0) && Stopwatch.GetElapsedTime(start) < ReturnsWithin);

        workloads.ForEach(workload => workload.Experience.Lacks.AddRange(lacks[workload]));
    }
}
