using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Tests.Doctor.Diagnosis;

/// <summary>A <see cref="Given"/> cluster, and what the doctor learns beyond a pass. Unless a test says so, no counter rises.</summary>
sealed record Patient(Given Given)
{
    readonly List<Func<string, ServerFacts, ServerFacts>> _facts = [];
    readonly List<V1PodDisruptionBudget> _budgets = [];

    public bool HasOperator { get; init; } = true;

    public Patient Is(Func<Given, Given> change)
    {
        change(Given);
        return this;
    }

    public Patient Spec(Func<RedisClusterSpec, RedisClusterSpec> change) => Is(given => given.MadeFrom(change));

    public Patient Server(string pod, Action<GivenServer> change) => Is(given => given.Server(pod, change));

    /// <summary>Lines of INFO of one server.</summary>
    public Patient Says(string pod, params string[] lines) => Server(pod, server => Set(server, lines));

    /// <summary>Lines of INFO of all servers.</summary>
    public Patient Runs(params string[] lines) => Is(given => given.Servers(server => Set(server, lines)));

    /// <summary>A line of INFO in the first and in the second reading.</summary>
    public Patient Counts(string pod, string earlier, string later) =>
        Says(pod, later).Learns((name, facts) => name == pod ? facts with { Earlier = RedisInfo.Parse($"role:master\n{earlier}") } : facts);

    /// <summary>A directive that a pass does not ask for, by pod.</summary>
    public Patient Has(string directive, Func<string, string> value) =>
        Learns((pod, facts) => facts with { Config = new Dictionary<string, string>(facts.Config) { [directive] = value(pod) } });

    public Patient Holds(string pod, int slot) =>
        Learns((name, facts) => name == pod ? facts with { ForeignKeys = new Dictionary<int, long> { [slot] = 3 } } : facts);

    public Patient AppendsTo(long bytes) =>
        Has("auto-aof-rewrite-percentage", _ => "100").Says("orders-1-0", "aof_enabled:1", $"aof_base_size:{bytes}", $"aof_current_size:{bytes}");

    public Patient Zones(params string[] zones) =>
        Is(given => zones.Index().Aggregate(given, (all, zone) => all.Host($"host-{zone.Index}", host => host with { Zone = zone.Item })));

    public Patient Restarted(string reason, int hoursAgo) => Server("orders-1-1", server => server.Container = new V1ContainerStatus
    {
        Name = "redis",
        Started = true,
        RestartCount = 1,
        State = new() { Running = new() { StartedAt = Given.Now.AddHours(-hoursAgo) } },
        LastState = new() { Terminated = new(ExitCode: 137, Reason: reason, FinishedAt: Given.Now.AddHours(-hoursAgo)) },
    });

    public Patient Stalled(string reason) => Reported("Stalled", "True", reason);

    public Patient Reported(string type, string status, string reason) => Is(given => given.Observed(seen => seen with
    {
        Cluster = seen.Cluster with { Status = new() { Conditions = [new() { Type = type, Status = status, Reason = reason, Message = "as reported" }] } },
    }));

    /// <summary>Somebody else's, all of whose pods are ready.</summary>
    public Patient Budget(V1LabelSelector selector, int allowed)
    {
        _budgets.Add(new()
        {
            Metadata = new() { Name = "theirs" },
            Spec = new(Selector: selector),
            Status = new() { DisruptionsAllowed = allowed, CurrentHealthy = 1, ExpectedPods = 1 },
        });
        return this;
    }

    public Examination Examine()
    {
        var view = Given.Build();
        return new Examination(view)
        {
            HasOperator = HasOperator,
            Budgets = [.. view.Observation.Objects.DisruptionBudgets, .. _budgets],
            Facts = view.Members.ToDictionary(
                member => member.Pod.Name,
                member => _facts.Aggregate(
                    new ServerFacts(member.Server.Info) { Earlier = member.Server.Info, Config = member.Server.Config },
                    (facts, change) => change(member.Pod.Name, facts))),
        };
    }

    static void Set(GivenServer server, string[] lines)
    {
        foreach (var parts in lines.Select(line => line.Split(':', 2)))
        {
            server.Info[parts[0]] = parts[1];
        }
    }

    Patient Learns(Func<string, ServerFacts, ServerFacts> change)
    {
        _facts.Add(change);
        return this;
    }
}
