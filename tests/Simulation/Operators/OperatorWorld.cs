using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Api;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Kubernetes;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Operators;

/// <summary>What operators are put into.</summary>
public sealed record OperatorWorld
{
    public required Simulator Simulator { get; init; }

    public required SimulatedKubernetes Kubernetes { get; init; }

    /// <summary>The Redis nodes as a process at an address reaches them.</summary>
    public required Func<Process, string, IRedisServers> ConnectRedis { get; init; }

    /// <summary>Puts something between a process and the API server; null for nothing.</summary>
    public Func<Process, IKubernetesApi, IKubernetesApi>? WrapApi { get; init; }

    /// <summary>Decides what a pass does; null for the planner itself.</summary>
    public Func<ClusterView, Plan>? Plan { get; init; }

    /// <summary>Gets every line of the operator's log.</summary>
    public Action<string>? Logged { get; init; }

    /// <summary>Receives the operator's log with its scopes, at all levels.</summary>
    public ILogger? Logger { get; init; }

    /// <summary>Whether one leads at a time. Without, two work side by side.</summary>
    public bool ElectsLeaders { get; init; }

    /// <summary>Whether events are written to the API server, which nothing depends on.</summary>
    public bool WritesEvents { get; init; } = true;

    /// <summary>Whether Jobs and RedisBackups are watched. Without, it is an operator that lacks their CRD.</summary>
    public bool HasBackups { get; init; }

    /// <summary>False for an operator that lacks the CRD of restores.</summary>
    public bool HasRestores { get; init; }
}
