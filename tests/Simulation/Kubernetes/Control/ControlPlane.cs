using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Hosts;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Control;

/// <summary>The controllers of Kubernetes, each a little after what concerns it happened.</summary>
sealed class ControlPlane
{
    readonly SimulatedKubernetes _world;
    readonly Caches _caches;
    readonly HostMonitor _hosts;

    public ControlPlane(SimulatedKubernetes world, IReadOnlyList<Host> hosts)
    {
        _world = world;
        _caches = world.Caches;
        _hosts = new HostMonitor(world.Simulator, world.Store, _caches, world.Delays.Hosts, hosts);
        Budgets = new Budgets(world.Store, _caches);
        LoadBalancers = new LoadBalancers(world.Store, _caches);
        world.Store.Listen(new GarbageCollector(world.Simulator, world.Store, Delay).Hear);
        HaveSetsFollowed();
        HaveDeploymentsFollowed();
        HaveServicesFollowed();
        HaveBudgetsFollowed();
        HaveClaimsFollowed();
        HavePodsScheduled();
    }

    public Budgets Budgets { get; }

    public LoadBalancers LoadBalancers { get; }

    /// <summary>Starts what looks at hosts now and then.</summary>
    public void Start() => _hosts.Start();

    /// <summary>Whether a disk may be taken from a host that has not let go of it (attach-detach controller).</summary>
    public bool MayDetach(string host, TimeSpan waited)
    {
        var node = _caches.Nodes.Get(new NamespacedName("", host));
        return node is null || (!Conditions.IsReady(node) && (waited >= _world.Delays.Hosts.Unmount || HostMonitor.IsOutOfService(node)));
    }

    void HaveSetsFollowed()
    {
        var sets = Loop(new StatefulSetController(_world.Store, _caches).Look);
        _caches.StatefulSets.AddHandler((before, after) => sets.Add((after ?? before)!));
        _caches.Pods.AddHandler((before, after) =>
        {
            var pod = (after ?? before)!;
            if (Owners.ControllerOf(pod) is { Kind: "StatefulSet" } owner)
            {
                sets.Add(new NamespacedName(pod.Metadata.NamespaceProperty!, owner.Name));
            }
            else
            {
                foreach (var set in _caches.StatefulSets.List().Where(set => StatefulSetController.Fits(set, pod)))
                {
                    sets.Add(set);
                }
            }
        });
    }

    void HaveDeploymentsFollowed()
    {
        var deployments = Loop(new DeploymentController(_world.Store, _caches).Look);
        _caches.Deployments.AddHandler((before, after) => deployments.Add((after ?? before)!));
        _caches.Pods.AddHandler((before, after) =>
        {
            if ((after ?? before)! is var pod && Owners.ControllerOf(pod) is { Kind: "Deployment" } owner)
            {
                deployments.Add(new NamespacedName(pod.Metadata.NamespaceProperty!, owner.Name));
            }
        });
    }

    void HaveServicesFollowed()
    {
        var services = new ControlLoop(_world.Simulator, () => _world.Draw(_world.Delays.Cloud), LoadBalancers.Look);
        _caches.Services.AddHandler((_, after) =>
        {
            if (after is not null && LoadBalancers.IsUnsettled(after))
            {
                services.Add(after);
            }
        });
    }

    void HaveBudgetsFollowed()
    {
        var budgets = Loop(Budgets.Look);
        _caches.Budgets.AddHandler((before, after) => budgets.Add((after ?? before)!));
        _caches.Pods.AddHandler((before, after) =>
        {
            foreach (var budget in _caches.Budgets.List().Where(budget => Labels.Match(budget.Spec?.Selector, (after ?? before)!.Metadata.Labels)))
            {
                budgets.Add(budget);
            }
        });
        _caches.StatefulSets.AddHandler((before, after) =>
        {
            if (before?.Spec?.Replicas != after?.Spec?.Replicas)
            {
                foreach (var budget in _caches.Budgets.List())
                {
                    budgets.Add(budget);
                }
            }
        });
    }

    void HaveClaimsFollowed()
    {
        foreach (var name in new[] { ClaimBinder.LocalClass, ClaimBinder.ZonalClass })
        {
            _world.Store.Add(new V1StorageClass { Metadata = new() { Name = name } });
        }

        foreach (var name in new[] { ClaimBinder.StandardClass, ClaimBinder.BrokenClass })
        {
            _world.Store.Restore(new V1StorageClass { Metadata = new() { Name = name, Uid = name } }, FieldOwners.None);
        }

        var claims = Loop(new ClaimBinder(_world.Store, _caches, () => _world.GrowsVolumes).Look);
        _caches.Claims.AddHandler((before, after) => claims.Add((after ?? before)!));
        _caches.Pods.AddHandler((before, after) =>
        {
            foreach (var claim in after is null ? (before!.Spec?.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>() : [])
            {
                claims.Add(new NamespacedName(before!.Metadata.NamespaceProperty!, claim));
            }
        });
    }

    void HavePodsScheduled()
    {
        var scheduler = Loop(new Scheduler(_world.Store, _caches).Look);
        _caches.Pods.AddHandler((before, after) =>
        {
            if (after is not null && Scheduler.Waits(after))
            {
                scheduler.Add(after);
            }

            if (after is null || after.Metadata.DeletionTimestamp != before?.Metadata.DeletionTimestamp)
            {
                WakeWaiting();
            }
        });
        _caches.Nodes.AddHandler((_, _) => WakeWaiting());
        _caches.Claims.AddHandler((_, _) => WakeWaiting());

        void WakeWaiting()
        {
            foreach (var pod in _caches.Pods.List().Where(Scheduler.Waits))
            {
                scheduler.Add(pod);
            }
        }
    }

    ControlLoop Loop(Func<NamespacedName, TimeSpan?> look) => new(_world.Simulator, Delay, look);

    TimeSpan Delay() => _world.Draw(_world.Delays.Controller);
}
