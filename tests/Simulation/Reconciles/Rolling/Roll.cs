using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>
/// A cluster whose pods are to be replaced. Laws 2 and 3 are looked at in the world itself whenever a pod begins to end, whatever the operator's plan said.
/// </summary>
sealed class Roll
{
    public const string Old = "redis:7.0";
    public const string New = "redis:7.0.9";
    public const string Missing = "redis:nosuch";

    /// <summary>A container beside the server, with a probe of its own.</summary>
    public static readonly JsonElement Sidecar = JsonElement.Parse(
        """{"spec":{"containers":[{"name":"exporter","image":"exporter:1","readinessProbe":{"exec":{"command":["true"]},"periodSeconds":1}}]}}""");

    readonly int _maxShards;
    readonly List<string> _faults = [];

    /// <param name="shards">How many.</param>
    /// <param name="replicas">Of each.</param>
    /// <param name="hasVolumes">Whether the servers have volumes.</param>
    /// <param name="change">What else is asked for.</param>
    /// <param name="maxShards">How many shards may be disturbed together.</param>
    /// <param name="hosts">How many there are.</param>
    public Roll(int shards, int replicas, bool hasVolumes = false, Func<RedisClusterSpec, RedisClusterSpec>? change = null, int maxShards = 1, int hosts = 3)
    {
        _maxShards = maxShards;
        World = new ClusterCase(hosts);
        World.Form(ClusterCase.NewCluster(shards, replicas, spec => Change(spec, hasVolumes, change)));
        World.Fill(200);
        World.Wait(30);
        World.Settle();
        World.Kubernetes.SetMissing(Missing, true);
        World.Kubernetes.Caches.Pods.AddHandler((before, after) =>
        {
            if (before?.Metadata.DeletionTimestamp is null && after?.Metadata.DeletionTimestamp is not null)
            {
                Judge(after.Metadata.Name!);
            }
        });
    }

    public ClusterCase World { get; }

    /// <summary>The pods that ended, in order.</summary>
    public List<string> Ended { get; } = [];

    /// <summary>How many shards were disturbed at most.</summary>
    public int MostDisturbed { get; private set; }

    public SortedDictionary<string, string> Uids => new(World.Caches.Pods.List().ToDictionary(pod => pod.Metadata.Name!, pod => pod.Metadata.Uid!), StringComparer.Ordinal);

    public static string? ImageOf(V1Pod pod) => RedisOf(pod).Image;

    public static V1Container RedisOf(V1Pod pod) => pod.Spec!.Containers.Single(container => container.Name == ClusterNames.RedisContainer);

    public void SetImage(string image) => World.Change(spec => spec with { Image = image });

    /// <summary>The pods that were made anew since.</summary>
    public IEnumerable<string> Replaced(SortedDictionary<string, string> before) => before.Keys.Where(pod => before[pod] != World.Caches.Pods.Get(new NamespacedName(ClusterCase.Key.Namespace, pod))?.Metadata.Uid);

    public void AssertRolled(int shards, int replicas, string image)
    {
        AssertLaws();
        World.AssertShape(shards, replicas);
        Assert.All(World.Caches.Pods.List(), pod => Assert.Equal(image, ImageOf(pod)));
        Assert.Single(World.Caches.Pods.List().Select(pod => PodTemplates.StampOf(pod.Metadata)).Distinct());
        Assert.All(World.Caches.StatefulSets.List(), set => Assert.Equal(image, PodTemplates.RedisOf(set.Spec!.Template)!.Image));
        Assert.Equal("False", World.Condition("Stalled").Status);
    }

    public void AssertLaws() => Assert.Empty(_faults);

    static RedisClusterSpec Change(RedisClusterSpec spec, bool hasVolumes, Func<RedisClusterSpec, RedisClusterSpec>? change)
    {
        var changed = (hasVolumes ? ClusterCase.WithVolumes(spec) : spec) with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) { ["cluster-node-timeout"] = 2000 } };
        return change?.Invoke(changed) ?? changed;
    }

    void Judge(string pod)
    {
        Ended.Add(pod);
        if (World.Servers.FirstOrDefault(server => server.Name == pod) is { View: { IsMaster: true, Slots.IsEmpty: false } master } && World.Servers.Any(replica => replica.View.MasterId == master.Id && replica.View.IsInSync))
        {
            _faults.Add($"{pod} ends, which has slots and a replica that could have them");
        }

        var disturbed = World.Caches.StatefulSets.List().Where(set => set.Metadata.Name == SetOf(pod) || IsDisturbed(set)).Select(set => set.Metadata.Name).ToList();
        MostDisturbed = Math.Max(MostDisturbed, disturbed.Count);
        if (disturbed.Count > _maxShards)
        {
            _faults.Add($"{pod} ends while {string.Join(", ", disturbed)} are disturbed");
        }
    }

    bool IsDisturbed(V1StatefulSet set) => set.Spec!.Replicas > World.Caches.Pods.List().Count(pod =>
        SetOf(pod.Metadata.Name!) == set.Metadata.Name
        && pod.Metadata.DeletionTimestamp is null
        && World.Servers.Any(server => server.Name == pod.Metadata.Name && (server.View.IsMaster || server.View.IsInSync)));

    static string SetOf(string pod) => pod[..pod.LastIndexOf('-')];
}
