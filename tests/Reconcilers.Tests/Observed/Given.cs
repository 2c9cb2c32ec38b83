using System.Globalization;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>
/// What a pass observed of the cluster <c>orders</c>. It is healthy and wants nothing, but for what a test says:
/// <c>Given.Cluster(3, replicas: 1).Server("orders-1-0", server => server.WhyNoAnswer = "no answer")</c>.
/// </summary>
sealed class Given
{
    public const string Name = "orders";

    public static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>A node that none of the pods is, for <see cref="GivenServer.AlsoKnows"/>.</summary>
    public static readonly ClusterNode NodeWithoutPod = new()
    {
        Id = NodeId.Parse(new string('f', 40)),
        Ip = "10.9.9.9",
        Port = 6379,
        Flags = ClusterNodeFlags.Master,
    };

    readonly SortedDictionary<string, GivenServer> _servers = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, string> _annotations = new(StringComparer.Ordinal);
    readonly SortedDictionary<(int Shard, string Name), string?> _notes = [];
    readonly SortedDictionary<string, NodeObservation> _hosts = new(StringComparer.Ordinal);
    readonly List<UnknownServer> _unknown = [];
    readonly List<Func<ClusterObservation, ClusterObservation>> _changes = [];
    RedisClusterSpec _spec;
    RedisClusterSpec? _builtFor;
    bool _wasFormed = true;

    Given(int shards, int replicas, string? storage)
    {
        _spec = new RedisClusterSpec
        {
            Shards = shards,
            ReplicasPerShard = replicas,
            Image = "redis:7.0",
            Announce = AnnouncedAddresses.PodAddresses,
            Storage = storage is null ? null : new RedisClusterStorage { Size = new Quantity(storage) },
        };
        var shares = SlotPartition.Split(shards);
        for (var shard = 0; shard < shards; shard++)
        {
            for (var ordinal = 0; ordinal <= replicas; ordinal++)
            {
                var server = new GivenServer(shard, ordinal);
                server.Slots = ordinal == 0 ? shares[shard] : SlotSet.Empty;
                server.Follows = ordinal == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{Name}-{shard}-0");
                _servers[server.Pod] = server;
            }
        }

        foreach (var host in (string[])["host-0", "host-1", "host-2"])
        {
            _hosts[host] = new NodeObservation(host, Now.AddDays(-1), IsOutOfService: false, Zone: null);
        }
    }

    /// <summary>A healthy cluster that wants nothing.</summary>
    public static Given Cluster(int shards, int replicas = 1, string? storage = null) => new(shards, replicas, storage);

    /// <summary>The servers of a new cluster before it is formed: all are empty masters, and none knows another.</summary>
    public static Given NewServers(int shards, int replicas = 1, string? storage = null)
    {
        var given = Cluster(shards, replicas, storage).NeverFormed();
        return given.Servers(server =>
        {
            (server.Follows, server.Slots, server.Epoch, server.Keys) = (null, SlotSet.Empty, 0, 0);
            foreach (var other in given._servers.Keys)
            {
                server.Believes[other] = _ => null;
            }
        });
    }

    /// <summary>The user asks for something else. What is there stays as it was made from the spec before.</summary>
    public Given Wants(Func<RedisClusterSpec, RedisClusterSpec> change)
    {
        _builtFor ??= _spec;
        _spec = change(_spec);
        return this;
    }

    /// <summary>The spec is another one from the beginning, and everything was made from it.</summary>
    public Given MadeFrom(Func<RedisClusterSpec, RedisClusterSpec> change)
    {
        _spec = change(_spec);
        return this;
    }

    /// <summary>An annotation on the RedisCluster.</summary>
    public Given Annotated(string name, string value)
    {
        _annotations[name] = value;
        return this;
    }

    /// <summary>A note on the StatefulSet of a shard; null where it is missing.</summary>
    public Given Noted(int shard, string name, string? value)
    {
        _notes[(shard, name)] = value;
        return this;
    }

    public Given Server(string pod, Action<GivenServer> change)
    {
        change(_servers[pod]);
        return this;
    }

    /// <summary>Changes every server, as where all run another version.</summary>
    public Given Servers(Action<GivenServer> change)
    {
        foreach (var server in _servers.Values)
        {
            change(server);
        }

        return this;
    }

    /// <summary>The pod runs and its server does not answer.</summary>
    public Given Silent(string pod) => Server(pod, server => server.WhyNoAnswer = "no answer");

    public Given Host(string name, Func<NodeObservation, NodeObservation?> change)
    {
        var host = change(_hosts[name]);
        _hosts.Remove(name);
        if (host is not null)
        {
            _hosts[name] = host;
        }

        return this;
    }

    /// <summary>Nobody has seen the cluster whole yet: nothing is noted.</summary>
    public Given NeverFormed()
    {
        _wasFormed = false;
        return this;
    }

    /// <summary>A shard's StatefulSet and its pods with these ordinals have the template that is wanted now.</summary>
    public Given Rolled(int shard, params int[] ordinals) => Observed(observation =>
    {
        var stamps = PodTemplates.Build(observation.Cluster, shard).Metadata!.Annotations;
        var pods = observation.Pods.Select(pod => pod.Shard != shard || !ordinals.Contains(pod.Ordinal) ? pod : pod with
        {
            Pod = pod.Pod with { Metadata = pod.Pod.Metadata with { Annotations = stamps } },
        });
        return observation with { Pods = [.. pods] };
    }).StatefulSet(shard, set => set with
    {
        Spec = set.Spec! with { Template = PodTemplates.Build(NewCluster(_spec), shard) },
    });

    /// <summary>Changes the StatefulSet of a shard; null where it is missing.</summary>
    public Given StatefulSet(int shard, Func<V1StatefulSet, V1StatefulSet?> change) => Observed(observation =>
    {
        var sets = observation.Objects.StatefulSets
            .Select(set => ClusterMetadata.ShardOf(set.Metadata) == shard ? change(set) : set);
        return observation with
        {
            Objects = observation.Objects with { StatefulSets = [.. sets.OfType<V1StatefulSet>()] },
        };
    });

    /// <summary>Changes the claim of a pod; null where it is missing.</summary>
    public Given Claim(string pod, Func<V1PersistentVolumeClaim, V1PersistentVolumeClaim?> change) =>
        Observed(observation =>
        {
            var claims = observation.Objects.Claims
                .Select(claim => claim.Metadata.Name == $"{ClusterNames.DataVolume}-{pod}" ? change(claim) : claim);
            return observation with
            {
                Objects = observation.Objects with { Claims = [.. claims.OfType<V1PersistentVolumeClaim>()] },
            };
        });

    /// <summary>A node that answered and is none of the pods.</summary>
    public Given Answered(UnknownServer node)
    {
        _unknown.Add(node);
        return this;
    }

    /// <summary>Changes the Kubernetes objects, as where somebody deleted one.</summary>
    public Given Objects(Func<ClusterObjects, ClusterObjects> change) =>
        Observed(observation => observation with { Objects = change(observation.Objects) });

    /// <summary>Anything else about what was observed.</summary>
    public Given Observed(Func<ClusterObservation, ClusterObservation> change)
    {
        _changes.Add(change);
        return this;
    }

    /// <summary>Changes what was observed of a pod.</summary>
    public Given Pod(string name, Func<PodObservation, PodObservation> change) => Observed(observation =>
        observation with { Pods = [.. observation.Pods.Select(pod => pod.Name == name ? change(pod) : pod)] });

    /// <summary>The server does not answer, and its kubelet reports that the process ended.</summary>
    public Given Ended(string pod, double secondsAgo = 1)
    {
        var end = new V1ContainerStateTerminated { FinishedAt = Now.AddSeconds(-secondsAgo) };
        return Silent(pod).Server(pod, server => server.Container = new V1ContainerStatus
        {
            Name = ClusterNames.RedisContainer,
            State = new V1ContainerState { Terminated = end },
        });
    }

    /// <summary>A noted failover, in which a replica was to replace its master.</summary>
    public Given Failover(string candidate, string master, double secondsAgo)
    {
        var note = new FailoverEntry(_servers[candidate].Id, _servers[master].Id, Now.AddSeconds(-secondsAgo));
        return Noted(_servers[master].Shard, FailoverHistory.Annotation.Name, note.ToString());
    }

    public ClusterView Build()
    {
        var cluster = NewCluster(_spec);
        var objects = new GivenObjects(NewCluster(_builtFor ?? _spec));
        var directives = RedisConfig.Directives(objects.Cluster, RedisConfig.MemoryLimit(objects.Cluster.Spec.Resources));
        var topology = new GivenTopology([.. _servers.Values]);
        var pods = _servers.Values.Where(server => server.Exists).Select(server => objects.NewPod(server, topology, directives)).ToList();
        var observation = new ClusterObservation
        {
            At = Now,
            ObservedSince = Now.AddHours(-1),
            Cluster = cluster,
            Objects = objects.Build(pods, Notes),
            Pods = pods,
            Nodes = [.. _hosts.Values],
            Keys = topology.Keys,
            UnknownServers = _unknown,
        };
        return new ClusterView(_changes.Aggregate(observation, (changed, change) => change(changed)));
    }

    RedisCluster NewCluster(RedisClusterSpec spec) => new()
    {
        Metadata = new V1ObjectMeta
        {
            Name = Name,
            NamespaceProperty = "default",
            Uid = GivenObjects.ClusterUid,
            Generation = 1,
            CreationTimestamp = Now.AddHours(-2),
            Annotations = _annotations,
        },
        Spec = spec,
    };

    /// <summary>What the operator had noted on the StatefulSet of a shard, and what a test says of that.</summary>
    IEnumerable<KeyValuePair<string, string>> Notes(V1StatefulSet set, int shard)
    {
        var notes = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (_wasFormed)
        {
            notes[ShardAnnotations.Formed.Name] = "true";
            notes[ShardAnnotations.SeenTemplate.Name] = TemplateDrift.AnnotationFor(set).Text!;
            notes[MemberAnnotation.Annotation.Name] = string.Join(
            ", ",
                from server in _servers.Values
                where server.Shard == shard
                let isMaster = server.Follows is null
                let note = new MemberAnnotation(server.Pod, GivenObjects.UidOf(server), server.Host, server.Id)
                select server.Noted(note with { IsMaster = isMaster, IsInSync = !isMaster }));
        }

        foreach (var ((of, name), value) in _notes.Where(note => note.Key.Shard == shard))
        {
            notes.Remove(name);
            if (value is not null)
            {
                notes[name] = value;
            }
        }

        return notes;
    }
}
