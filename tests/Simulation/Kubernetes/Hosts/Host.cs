using System.Globalization;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Kubernetes.Pods;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Kubernetes.Hosts;

/// <summary>A machine: its power, its line to the API server, its kubelet, and what is on its own disk.</summary>
public sealed class Host
{
    readonly SimulatedKubernetes _world;
    readonly SortedDictionary<string, SortedDictionary<string, Volume>> _directories = new(StringComparer.Ordinal);
    readonly SortedSet<string> _images = new(StringComparer.Ordinal);
    Kubelet? _kubelet;
    bool _isShuttingDown;

    internal Host(SimulatedKubernetes world, int index)
    {
        _world = world;
        Index = index;
        Name = string.Create(CultureInfo.InvariantCulture, $"host-{index}");
        Zone = $"zone-{(char)('a' + index)}";
        world.Caches.Pods.AddHandler((before, after) =>
        {
            if ((after ?? before)!.Spec?.NodeName == Name)
            {
                _kubelet?.Hear((after ?? before)!);
            }
        });
    }

    /// <summary>Its place among the hosts.</summary>
    public int Index { get; }

    /// <summary>By which the network knows it, too.</summary>
    public string Name { get; }

    /// <summary>Its own, unless a test sets another before the host starts.</summary>
    public string Zone { get; set; }

    /// <summary>Where clients outside reach its node ports.</summary>
    public string Address => string.Create(CultureInfo.InvariantCulture, $"192.0.2.{Index + 1}");

    public bool IsOn { get; private set; }

    /// <summary>When it last told the API server that it is alive.</summary>
    public DateTimeOffset? LastBeat { get; private set; }

    /// <summary>What runs on it, by the pods' uids; empty while it is off.</summary>
    internal IReadOnlyDictionary<string, PodRun> Pods => _kubelet?.Pods ?? new SortedDictionary<string, PodRun>(StringComparer.Ordinal);

    V1Node? Node => _world.Caches.Nodes.Get(new NamespacedName("", Name));

    internal bool ReachesApi => IsOn && _world.Network.Reaches(Name, Network.ApiServer) && _world.Network.Reaches(Network.ApiServer, Name);

    /// <summary>Starts it: its kubelet comes up after the boot, or at once.</summary>
    public void TurnOn(bool atOnce = false)
    {
        if (IsOn)
        {
            return;
        }

        IsOn = true;
        _world.Network.SetOff(Name, false);
        _world.Simulator.Trace.Add(Name, "power on");
        var life = new Kubelet(_world, this);
        _kubelet = life;
        _world.Simulator.After(atOnce ? TimeSpan.Zero : _world.Draw(_world.Delays.Boot), () =>
        {
            if (_kubelet == life && IsOn)
            {
                life.Start();
                Beat(life);
            }
        });
    }

    /// <summary>Everything on it ends now and nobody tells. What is on its disk stays.</summary>
    public void TurnOff()
    {
        if (!IsOn)
        {
            return;
        }

        _world.Simulator.Trace.Add(Name, "power off");
        IsOn = false;
        _isShuttingDown = false;
        _world.Network.SetOff(Name, true);
        _kubelet?.LosePower();
        _kubelet = null;
    }

    /// <summary>Its kubelet ends all pods, and deletes none. After this time the power is off.</summary>
    public void ShutDown(TimeSpan within)
    {
        if (_kubelet is not { } life)
        {
            return;
        }

        _isShuttingDown = true;
        if (ReachesApi && Node is { } node)
        {
            var ready = new V1Condition { Type = "Ready", Status = "False", Message = "node is shutting down" };
            _world.Store.Write(node with { Status = node.Status! with { Conditions = [ready] } });
        }

        life.Pods.Values.ToList().ForEach(pod => pod.End(within));
        _world.Simulator.After(within, () =>
        {
            if (_kubelet == life)
            {
                TurnOff();
            }
        });
    }

    /// <summary>A cloud takes the machine away, and deletes its Node.</summary>
    public void Remove()
    {
        TurnOff();
        if (Node is { } node)
        {
            _world.Store.Delete(node, new());
        }
    }

    /// <summary>What it is about to have done; null when nothing: it boots, or brings up or ends a pod. What waits for something else is not counted.</summary>
    public string? FindWork() =>
        !IsOn ? null
        : _kubelet is not { HasStarted: true } ? $"{Name} boots"
        : Pods.Values.FirstOrDefault(pod => pod.IsUnderWay) is { } pod ? $"{pod.Name} is being {(pod.IsEnding ? "ended" : "started")}"
        : null;

    internal bool HasImage(string image) => _images.Contains(image);

    internal void KeepImage(string image) => _images.Add(image);

    /// <summary>A directory of a pod, which survives restarts of its containers and of the host.</summary>
    internal Volume Directory(string podUid, string name)
    {
        if (!_directories.TryGetValue(podUid, out var directories))
        {
            _directories[podUid] = directories = new SortedDictionary<string, Volume>(StringComparer.Ordinal);
        }

        if (!directories.TryGetValue(name, out var volume))
        {
            directories[name] = volume = new Volume(name);
        }

        return volume;
    }

    internal void RemoveDirectories(string podUid) => _directories.Remove(podUid);

    void Beat(Kubelet life)
    {
        if (_kubelet != life)
        {
            return;
        }

        if (ReachesApi)
        {
            var gap = LastBeat is { } last ? _world.Simulator.Time.GetUtcNow() - last : TimeSpan.MaxValue;
            LastBeat = _world.Simulator.Time.GetUtcNow();
            SayReady();
            if (life.HasMissed || gap > _world.Delays.Hosts.Heartbeat * 1.5)
            {
                life.CatchUp();
            }
        }

        _world.Simulator.After(_world.Delays.Hosts.Heartbeat, () => Beat(life));
    }

    /// <summary>Makes the object that stands for it, unless there is one.</summary>
    internal void Register()
    {
        if (Node is null)
        {
            _world.Store.Add(new V1Node
            {
                Metadata = new V1ObjectMeta
                {
                    Name = Name,
                    Labels = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["kubernetes.io/hostname"] = Name, ["topology.kubernetes.io/zone"] = Zone },
                },
                Spec = new V1NodeSpec(),
                Status = BuildStatus(),
            });
        }
    }

    /// <summary>What a kubelet does with its first beat after the control plane gave it up.</summary>
    void SayReady()
    {
        if (Node is { } node && !Conditions.IsReady(node) && !_isShuttingDown)
        {
            _world.Store.Write(node with { Status = BuildStatus() });
        }
    }

    V1NodeStatus BuildStatus() => new()
    {
        Addresses = [new V1NodeAddress(Type: "InternalIP", Address: Address)],
        Conditions = [new V1Condition { Type = "Ready", Status = "True", Reason = "KubeletReady", Message = "kubelet is posting ready status", LastTransitionTime = _world.Store.Now }],
    };
}
