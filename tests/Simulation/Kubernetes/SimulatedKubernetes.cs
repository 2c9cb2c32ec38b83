using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Kubernetes.Api;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Kubernetes.Hosts;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Kubernetes;

/// <summary>A Kubernetes of some hosts on virtual time: the store of an API server, the controllers, and kubelets that start containers through a port.</summary>
public sealed class SimulatedKubernetes
{
    readonly List<Host> _hosts = [];
    readonly SortedSet<string> _missingImages = new(StringComparer.Ordinal);
    int _containers;

    /// <param name="hosts">How many there are, each in a zone of its own.</param>
    /// <param name="runtime">Starts the containers.</param>
    public SimulatedKubernetes(Simulator simulator, Network network, IContainerRuntime runtime, KubernetesDelays delays, int hosts)
    {
        Simulator = simulator;
        Network = network;
        Runtime = runtime;
        Delays = delays;
        Random = simulator.NewRandom("kubernetes");
        Store = new Store(simulator.Time, simulator.NewRandom("uids"));
        User = new StoreApi(Store, "user");
        Caches = new Caches(Store);
        Addresses = new Addresses();
        Disks = new Disks(Caches.Claims);
        Names = new Names(simulator, Caches, () => Draw(delays.Names));
        Proxy = new ServiceProxy(this);
        ControlPlane = new ControlPlane(this, _hosts);
        for (var index = 0; index < hosts; index++)
        {
            _hosts.Add(new Host(this, index));
        }

        Api = new ApiServer(this);
        Caches.ConfigMaps.AddHandler((before, after) =>
        {
            // A note changes no file.
            if (before?.Data is not { } old || after?.Data?.Count != old.Count || after.Data.Except(old).Any())
            {
                TellPods((after ?? before)!.Metadata.Name!);
            }
        });
        Caches.Secrets.AddHandler((before, after) => TellPods((after ?? before)!.Metadata.Name!));
    }

    /// <summary>What is between clients and the store, with its faults.</summary>
    public ApiServer Api { get; }

    /// <summary>Asks the store itself: the user, and who looks at the world from outside. It always answers, at once and right.</summary>
    public IKubernetesApi User { get; }

    public IReadOnlyList<Host> Hosts => _hosts;

    public Addresses Addresses { get; }

    public Disks Disks { get; }

    public Names Names { get; }

    public ServiceProxy Proxy { get; }

    /// <summary>What all delays are multiplied by.</summary>
    public double Pace { get; set; } = 1;

    /// <summary>Whether volumes get as large as their claims ask for.</summary>
    public bool GrowsVolumes { get; set; } = true;

    /// <summary>Whether a new annotation brings a pod all its files at once, and not only its own fields.</summary>
    public bool RefreshesAnnotatedPods { get; set; }

    internal Store Store { get; }

    internal Simulator Simulator { get; }

    internal Network Network { get; }

    internal IContainerRuntime Runtime { get; }

    internal KubernetesDelays Delays { get; }

    internal Random Random { get; }

    internal Caches Caches { get; }

    internal ControlPlane ControlPlane { get; }

    /// <summary>Turns all hosts on. To be called in the simulation.</summary>
    public void Start()
    {
        ControlPlane.Start();
        foreach (var host in _hosts)
        {
            host.TurnOn(atOnce: true);
        }
    }

    /// <summary>Says that an image cannot be pulled, or can again.</summary>
    public void SetMissing(string image, bool isMissing)
    {
        if (isMissing)
        {
            _missingImages.Add(image);
        }
        else
        {
            _missingImages.Remove(image);
        }
    }

    internal bool HasImage(string image) => !_missingImages.Contains(image);

    internal int NextContainer() => ++_containers;

    internal TimeSpan Draw(Between delay) => delay.Draw(Random) * Pace;

    void TellPods(string name)
    {
        foreach (var pod in _hosts.SelectMany(host => host.Pods.Values))
        {
            pod.Files.HearObject(name);
        }
    }

    /// <summary>The memory limit of a pod's first container, in bytes; null for none.</summary>
    public long? MemoryLimitOf(NamespacedName pod) =>
        (long?)RedisConfig.MemoryLimit(Caches.Pods.Get(pod)?.Spec?.Containers[0].Resources);
}
