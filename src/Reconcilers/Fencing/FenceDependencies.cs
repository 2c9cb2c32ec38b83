using Microsoft.Extensions.Logging;
using Slotwise.Kubernetes.Events;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>The services that <see cref="FenceWatch"/> uses to probe servers and set min-replicas-to-write.</summary>
public sealed record FenceDependencies(
    ClusterCaches Caches,
    IKubernetesApi Kubernetes,
    IRedisServers Redis,
    IPasswordSource Passwords,
    IEventRecorder Events,
    TimeProvider Time,
    ILogger Logger);
