using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>The dependencies of <see cref="FenceWatch"/>.</summary>
public sealed record FenceDependencies(
    ClusterCaches Caches,
    IKubernetesApi Kubernetes,
    IRedisServers Redis,
    IPasswordSource Passwords,
    IEventRecorder Events,
    TimeProvider Time,
    ILogger Logger);
