using System.Globalization;
using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.LeaderElection;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Containers;
using Slotwise.Simulation.Kubernetes;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Operators;

/// <summary>A pod of the operator: its real parts, in a process that can be killed at any instant and is started again.</summary>
public sealed class SimulatedOperator(OperatorWorld world, string name)
{
    /// <summary>Until Kubernetes starts an operator again that has ended.</summary>
    static readonly Between Restart = Between.Milliseconds(800, 3000);

    static readonly OperatorEnvironment Place = new("slotwise", IsOpenShift: false);

    readonly Random _random = world.Simulator.NewRandom($"operator {name}");
    Action? _stop;
    int _starts;
    bool _wanted;

    /// <summary>Where it is on the network.</summary>
    public string Address => name;

    /// <summary>Its present process; null while it does not run.</summary>
    public Process? Process { get; private set; }

    /// <summary>Called when a process of it starts, before anything runs in it.</summary>
    public Action<Process>? Starting { get; set; }

    /// <summary>Starts it from nothing, and again whenever it ends, until <see cref="Stop"/>.</summary>
    public void Start()
    {
        _wanted = true;
        if (Process is { IsAlive: true })
        {
            return;
        }

        var process = new Process(world.Simulator, string.Create(CultureInfo.InvariantCulture, $"{name}#{++_starts}"));
        Process = process;
        process.Ended += () =>
        {
            Process = null;
            if (_wanted)
            {
                world.Simulator.After(Restart.Draw(_random), () =>
                {
                    if (_wanted)
                    {
                        Start();
                    }
                });
            }
        };
        world.Simulator.Trace.Add(name, "started");
        Starting?.Invoke(process);
        process.Start(() => RunAsync(process));
    }

    /// <summary>SIGTERM: passes in flight end and the lease is given back.</summary>
    public void Stop()
    {
        _wanted = false;
        if (Process is { } process)
        {
            world.Simulator.Trace.Add(name, "stopping");
            process.Post(_ => _stop?.Invoke(), null);
        }
    }

    /// <summary>It ends in the middle of what it does; Kubernetes starts it again.</summary>
    public void Crash()
    {
        if (Process is { } process)
        {
            world.Simulator.Trace.Add(name, "crashed");
            process.Kill();
        }
    }

    async Task RunAsync(Process process)
    {
        var time = process.Time;
        IKubernetesApi api = world.Kubernetes.Api.Connect(process, Address);
        api = world.WrapApi?.Invoke(process, api) ?? api;
        var redis = world.ConnectRedis(process, Address);
        var random = new Random(_random.Next());
        var log = new TraceLog(world.Simulator, name, world.Logged, world.Logger);
        using var stop = new CancellationTokenSource();
        _stop = stop.Cancel;
        var informers = new ClusterInformers(api, [], time, random, log);
        var events = new EventRecorder(api, "slotwise", process.Name, time, log);
        var routes = new SimulatedRouteChecks(new Gateways(world.Kubernetes), time);
        var jobs = world.HasBackups ? new JobInformers(api, [], time, random, log) { FindImage = FindImage } : null;
        var observer = new ClusterObserver(informers.Caches, redis, time)
        {
            Gateways = new GatewayObserver(informers.Caches, routes, FindImage),
            Jobs = jobs,
            Environment = jobs is null ? null : Place,
        };
        var passwords = new SeededPasswords(random);
        var watchers = new ClusterWatchers(informers.Caches, api, redis, passwords, events, time, log);
        var reconciler = new RedisClusterController(
            informers.Caches, observer, api, redis, passwords, events, time, new TraceLog<RedisClusterController>(log),
            world.Plan)
        {
            Watchers = watchers,
        };
        using var controller = new Controller<RedisCluster>(reconciler, RedisClusterController.Options, time, log);
        informers.Attach(controller);
        watchers.ReconcileRequested += cluster => controller.Queue.Add(cluster);
        routes.Changed = cluster => controller.Queue.Add(cluster);
        using var recording = new CancellationTokenSource();
        var recorder = world.WritesEvents ? events.RunAsync(recording.Token) : Task.CompletedTask;
        var work = watchers.WithBackgroundLoop(controller.RunAsync);
        using var backups = jobs is null ? null : HostBackups(jobs);
        using var restores = world.HasRestores ? HostRestores(jobs!) : null;
        var ofJobs = restores is null ? jobs?.All : [.. jobs!.All, .. jobs.RestoreInformers];
        var elector = BuildElector(api, process, random, log);
        await new ControllerHost([.. informers.All, .. ofJobs ?? []], LeadAsync, elector).RunAsync(stop.Token);
        recording.Cancel();
        await recorder;

        Task LeadAsync(CancellationToken leading) =>
            backups is null ? work(leading)
            : restores is null ? Task.WhenAll(work(leading), backups.RunAsync(leading))
            : Task.WhenAll(work(leading), backups.RunAsync(leading), restores.RunAsync(leading));

        Controller<RedisRestore> HostRestores(JobInformers watched)
        {
            var passes = new RedisRestoreController(informers.Caches, watched, api, events, time);
            var hosted = new Controller<RedisRestore>(passes, RedisClusterController.Options, time, log);
            watched.Changed += cluster => hosted.Queue.Add(cluster);
            hosted.WaitFor([.. informers.All, .. watched.All, .. watched.RestoreInformers]);
            return hosted;
        }

        Controller<RedisBackup> HostBackups(JobInformers watched)
        {
            var passes = new RedisBackupController(informers.Caches, watched, api, Place, events, time);
            var hosted = new Controller<RedisBackup>(passes, RedisClusterController.Options, time, log);
            watched.Changed += cluster => controller.Queue.Add(cluster);
            watched.Changed += cluster => hosted.Queue.Add(cluster);
            informers.ClusterChanged += cluster => hosted.Queue.Add(cluster);
            hosted.WaitFor([.. informers.All, .. watched.All]);
            return hosted;
        }
    }

    static bool FindImage(NamespacedName cluster, out string? image)
    {
        image = "slotwise:1";
        return true;
    }

    LeaderElector? BuildElector(IKubernetesApi api, Process process, Random random, ILogger log) => world.ElectsLeaders
        ? new LeaderElector(api, new NamespacedName("default", "slotwise"), process.Name, process.Time, random, log)
        : null;
}
