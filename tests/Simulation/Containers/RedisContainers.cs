using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Containers;

/// <summary>Starts simulated Redis servers for containers, the way the start script does; whatever else a pod has just runs.</summary>
public sealed class RedisContainers : IContainerRuntime
{
    readonly RedisWorld _redis;
    readonly SortedDictionary<string, RedisContainer> _newest = new(StringComparer.Ordinal);

    public RedisContainers(RedisWorld redis)
    {
        _redis = redis;
        redis.FindGate = address => FindGate(address) is { } gate ? gate.Answer : null;
    }

    /// <summary>Whether no server waits at its gate: the fault of a mutant.</summary>
    public bool StartsAlways { get; set; }

    /// <summary>Whether no preStop hook looks at the hooks of other pods: the fault of a mutant.</summary>
    public bool HooksAreBlind { get; set; }

    /// <summary>Until when new nodes get random ids and hostnames, as those that an earlier release started.</summary>
    public TimeSpan RandomIdsUntil { get; set; }

    /// <summary>How long the next preStop hook takes to ask the voters.</summary>
    public Func<TimeSpan> VotersTake { get; set; } = () => TimeSpan.Zero;

    /// <summary>Starts the program of a Job or a follower; null for a container that just runs.</summary>
    public Func<ContainerStart, IContainer?> StartWorker { get; set; } = _ => null;

    /// <summary>Pods, by their names, of which companions of the server are never ready.</summary>
    public ISet<string> Unready { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>Whether the user of a pod may write to its volume.</summary>
    public Func<ContainerStart, bool> MayWrite { get; set; } = _ => true;

    /// <summary>The server of a pod, by the pod's name: the one that was started last.</summary>
    public RedisContainer? Find(string pod) => _newest.GetValueOrDefault(pod);

    /// <summary>What waits at its gate at an address.</summary>
    internal StartGate? FindGate(string address) => _newest.Values.FirstOrDefault(container => container is { End: null, Gate.IsWaiting: true } && container.Address == address)?.Gate;

    public IContainer Start(ContainerStart start) =>
        start.Container.Name == ClusterNames.RedisContainer
            ? _newest[start.Pod.Metadata.Name!] = new RedisContainer(this, _redis, start)
            : StartWorker(start) ?? new Companion(() => IsCompanionReady(start));

    bool IsCompanionReady(ContainerStart start) =>
        !Unready.Contains(start.Pod.Metadata.Name!) && start.Container.ReadinessProbe?.Exec?.Command is not ["false"];
}
