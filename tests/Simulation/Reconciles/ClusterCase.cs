using System.Globalization;
using Microsoft.Extensions.Logging;
using Slotwise.Entities.Defaults;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Containers;
using Slotwise.Simulation.Kubernetes;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Operators;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;
using Slotwise.Simulation.Runs.Ports;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles;

/// <summary>
/// A simulated Kubernetes with simulated servers, and an operator that makes a pass when the test says so. Time stands still between two calls.
/// </summary>
sealed partial class ClusterCase
{
    /// <summary>The operator's address.</summary>
    public const string Operator = "operator";

    /// <summary>Between two passes, unless the operator wants to look again sooner; events would have it look at once.</summary>
    public double LongestPause { get; set; } = 0.5;
    const double ShortestPause = 0.05;

    readonly SeededPasswords _passwords;
    readonly ServiceChecks _serviceChecks = new();
    ResultCaches _results = new();
    Process? _process;
    UsageTrackers? _usage;
    SortedSet<string>? _deaths;
    (TimeSpan At, int Writes) _lastChange;

    /// <param name="hosts">How many there are, each in a zone of its own.</param>
    /// <param name="startsAlways">Whether no server waits at its gate, as when nobody answers it for long.</param>
    public ClusterCase(int hosts = 3, bool startsAlways = false)
    {
        Simulator = new Simulator(seed: 1);
        Simulator.Trace.IsKept = true;
        Network = new Network(Simulator);
        Redis = new RedisWorld(Simulator, Network) { Purpose = () => CurrentStep.Name, Judge = Judge, Answered = Answered };
        Containers = new RedisContainers(Redis) { StartsAlways = startsAlways };
        Kubernetes = new SimulatedKubernetes(Simulator, Network, Containers, new KubernetesDelays(), hosts);
        Kubernetes.Addresses.Released = Redis.RemoveAddress;
        Redis.MemoryLimitOf = server => Kubernetes.MemoryLimitOf(Key with { Name = server.Name });
        Caches = new ClusterCaches
        {
            Clusters = Kubernetes.Caches.Clusters,
            Pods = Kubernetes.Caches.Pods,
            Services = Kubernetes.Caches.Services,
            ConfigMaps = Kubernetes.Caches.ConfigMaps,
            Secrets = Kubernetes.Caches.Secrets,
            NetworkPolicies = new LiveCache<V1NetworkPolicy>(Kubernetes.Store),
            DisruptionBudgets = Kubernetes.Caches.Budgets,
            StatefulSets = Kubernetes.Caches.StatefulSets,
            Claims = Kubernetes.Caches.Claims,
            Nodes = Kubernetes.Caches.Nodes,
            Certificates = new LiveCache<V1Certificate>(Kubernetes.Store),
            Gateways = new LiveCache<V1Deployment>(Kubernetes.Store),
            ReferencedSecrets = ClusterCaches.SecretsIn(Kubernetes.Caches.Secrets),
        };
        Kubernetes.Caches.Pods.AddHandler(Caches.TerminatedPods.OnPodChanged);
        Kubernetes.Caches.Pods.AddHandler((_, _) => NoteChange());
        WatchedSince = Simulator.Time.GetUtcNow().AddHours(-1);
        _passwords = new SeededPasswords(Simulator.NewRandom("passwords"));
        Kubernetes.Start();
    }

    public static NamespacedName Key { get; } = new("default", "orders");

    public Simulator Simulator { get; }

    public Network Network { get; }

    public RedisWorld Redis { get; }

    public RedisContainers Containers { get; }

    public SimulatedKubernetes Kubernetes { get; }

    /// <summary>What the operator reads; it is never behind.</summary>
    public ClusterCaches Caches { get; }

    /// <summary>Null for an operator that lacks the CRD of backups.</summary>
    public JobInformers? Jobs { get; set; }

    /// <summary>The defaults of new clusters; null for an operator of a release that had none.</summary>
    public ClusterDefaults? Defaults { get; set; }

    /// <summary>Since when the operator says that it works.</summary>
    public DateTimeOffset WatchedSince { get; set; }

    /// <summary>How wrong the operator's clock is.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>The commands by which the operator changed something, in order.</summary>
    public List<CommandSeen> Commands { get; } = [];

    /// <summary>What it wrote to the API server.</summary>
    public List<ObjectWrite> ObjectWrites { get; } = [];

    public List<string> Events { get; } = [];

    /// <summary>What the API server refuses of the operator's writes, and in which words; null for nothing.</summary>
    public Func<ObjectWrite, KubernetesApiException?>? Refuse { get; set; }

    /// <summary>The kind that the operator may not list.</summary>
    public Type? Unlistable { get; set; }

    /// <summary>Called before every write of the operator takes effect, the last one of the lists.</summary>
    public Action? Writing { get; set; }

    /// <summary>The scripts that the operator brings: others stand for another release.</summary>
    public PodScripts Scripts { get; set; } = ConfigMaps.Scripts;

    /// <summary>Writes so far, to Kubernetes and to Redis.</summary>
    public int Writes => Commands.Count + ObjectWrites.Count;

    /// <summary>How often the operator died.</summary>
    public int Deaths => _deaths?.Count ?? 0;

    /// <summary>The modes of all failovers that the operator asked for, in order; a handover has none.</summary>
    public IEnumerable<string> Failovers => Commands.Where(seen => seen.Command.Name == "CLUSTER FAILOVER").Select(seen => seen.Command.ArgumentText(2));

    /// <summary>Receives the log of each reconcile, with its scopes.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>The watchers that each reconcile calls.</summary>
    public ClusterWatchers Watchers { get; set; } = new([]);

    /// <summary>From now on the operator's process ends at every write that it makes, right before the first of each kind and right after the next.</summary>
    public void CrashAtEveryWrite() => _deaths = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>One pass of an operator that was started just now: it remembers nothing but what is costly to derive, which changes no decision.</summary>
    /// <param name="planned">What happens between the plan and its steps.</param>
    /// <returns>When it wants to look again; null also when it died.</returns>
    public TimeSpan? Pass(Action? planned = null)
    {
        var process = _process = new Process(Simulator, Operator);
        process.Time.WallClockError = ClockError;
        var nodes = Redis.NodesFor(Operator);
        process.Ended += nodes.Close;
        var log = new TraceLog(Simulator, Operator, copy: Logger);
        var api = new WatchedApi(Kubernetes.Api.Connect(process, Operator), BeforeWrite, AfterWrite)
        {
            Asking = Admit,
            Unlistable = Unlistable,
        };
        var controller = new RedisClusterController(
            Caches,
            new ClusterObserver(Caches, nodes, process.Time)
            {
                ObservedSince = WatchedSince,
                Scripts = Scripts,
                Services = _serviceChecks,
                Usage = _usage ??= new(Simulator.Time),
                Jobs = Jobs,
                NewClusters = Defaults is null ? null : new(Defaults, api),
            },
            api,
            nodes,
            _passwords,
            new ListedEvents(Events),
            process.Time,
            new TraceLog<RedisClusterController>(log),
            CurrentStep.Follow(view =>
            {
                var plan = Reconcilers.Rules.Plan(view);
                planned?.Invoke();
                return plan;
            }))
        {
            Results = _results,
            Watchers = Watchers,
        };
        Task<ReconcileResult>? pass = null;
        var ended = new TaskCompletionSource();
        process.Ended += ended.SetResult;
        process.Start(() => pass = PassAsync());
        Simulator.Run(() => ended.Task);
        return pass is { IsCompleted: true } ? pass.GetAwaiter().GetResult().RequeueAfter : null;

        async Task<ReconcileResult> PassAsync()
        {
            if (Jobs is not null)
            {
                await new RedisBackupController(Caches, Jobs, api, new("system"), new ListedEvents([]), process.Time)
                    .ReconcileAsync(Key, CancellationToken.None);
                await new RedisRestoreController(Caches, Jobs, api, new ListedEvents(Events), process.Time)
                    .ReconcileAsync(Key, CancellationToken.None);
            }

            return await controller.ReconcileAsync(Key, CancellationToken.None);
        }
    }

    /// <summary>The operator also loses what it keeps in memory between two passes.</summary>
    public void RestartOperator() => _results = new();

    /// <summary>Time passes, and no operator runs.</summary>
    public void Wait(double seconds) => Simulator.Run(() =>
    {
        var over = new TaskCompletionSource();
        Simulator.After(TimeSpan.FromSeconds(seconds), over.SetResult);
        return over.Task;
    });

    /// <summary>Waits until something holds that comes about without the operator.</summary>
    public void WaitUntil(Func<bool> holds, double within = 60) => Repeat(() => Wait(0.02), holds, within);

    /// <summary>Passes for that long.</summary>
    public void Run(double seconds)
    {
        NoteChange();
        for (var end = Simulator.Now + TimeSpan.FromSeconds(seconds); Simulator.Now < end;)
        {
            PassAndPause();
        }
    }

    /// <summary>Passes until something holds.</summary>
    public void RunUntil(Func<bool> holds, double within = 60) => Repeat(PassAndPause, holds, within);

    /// <summary>Passes until the cluster is as it was asked for, and a further one has nothing to do.</summary>
    public void Settle(double within = 1200)
    {
        var before = -1;
        RunUntil(
            () =>
            {
                var isSettled = Writes == before && IsSettled;
                before = Writes;
                return isSettled;
            },
            within);
    }

    /// <summary>Whether the operator says so, and no pod is being started or ended.</summary>
    public bool IsSettled =>
        Condition("Ready").Status == "True" && Condition("Reconciling").Status == "False"
        && Cluster.Status!.ObservedGeneration == Cluster.Metadata.Generation
        && Kubernetes.Hosts.All(host => host.FindWork() is null);

    /// <summary>
    /// While nothing changes, the pause grows to ten times <see cref="LongestPause"/>, which saves most passes of a
    /// long wait. It is never longer than the operator has asked for.
    /// </summary>
    void PassAndPause()
    {
        var again = Pass()?.TotalSeconds ?? ShortestPause;
        if (Writes != _lastChange.Writes)
        {
            NoteChange();
        }

        var stretch = Math.Clamp((Simulator.Now - _lastChange.At).TotalSeconds / 5, 1, 10);
        Wait(Math.Clamp(again, ShortestPause, Math.Max(LongestPause, Math.Min(LongestPause * stretch, 5))));
    }

    void NoteChange() => _lastChange = (Simulator.Now, Writes);

    void Repeat(Action step, Func<bool> holds, double within)
    {
        NoteChange();
        for (var end = Simulator.Now + TimeSpan.FromSeconds(within); !holds();)
        {
            Assert.True(Simulator.Now < end, string.Join('\n', [string.Create(CultureInfo.InvariantCulture, $"not within {within} s:"), .. Conditions, .. Simulator.Trace.Lines.TakeLast(200)]));
            step();
        }
    }

    Interruption Judge(CommandSeen command)
    {
        // An observation's transaction only counts keys.
        if (!command.IsWrite || command.From != Operator || (command.Command.Name, command.Purpose) == ("EXEC", CurrentStep.None))
        {
            return Interruption.None;
        }

        Commands.Add(command);
        Writing?.Invoke();
        return Dies($"before {WriteNames.Of(command)}") ? Interruption.BeforeEffect : Interruption.None;
    }

    void Answered(CommandSeen command, RespValue answer)
    {
        if (command.IsWrite && command.From == Operator)
        {
            // Thousands of slots would push everything else out of what is shown of a failure.
            if (answer.IsError || command.Command.Name != "CLUSTER SETSLOT")
            {
                Simulator.Trace.Add(Operator, $"{command.Text} to {command.Process.Name}{(answer.IsError ? $": {answer.ErrorText}" : "")}");
            }

            Dies($"after {WriteNames.Of(command)}");
        }
    }

    bool BeforeWrite(ObjectWrite write)
    {
        ObjectWrites.Add(write);
        Writing?.Invoke();
        Admit(write);
        return !Dies($"before {write.Name}");
    }

    void Admit(ObjectWrite write)
    {
        if (Refuse?.Invoke(write) is { } refusal)
        {
            throw refusal;
        }
    }

    bool AfterWrite(ObjectWrite write) => !Dies($"after {write.Name}");

    /// <summary>Whether the operator's process ends here.</summary>
    bool Dies(string point)
    {
        if (_deaths?.Add(point) != true)
        {
            return false;
        }

        Simulator.Trace.Add(Operator, $"dies {point}");
        _usage = null;
        _process!.Kill();
        return true;
    }

    sealed class ListedEvents(List<string> events) : IEventRecorder
    {
        public void Record(IKubernetesObject regarding, EventType type, string reason, string action, string message) => events.Add($"{type} {reason}: {message}");
    }
}
