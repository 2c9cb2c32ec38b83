using System.Globalization;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>A server and its pod. A test changes what is different about them; everything else is as in a healthy cluster.</summary>
sealed class GivenServer(int shard, int ordinal)
{
    public int Shard => shard;

    public int Ordinal => ordinal;

    public string Pod => string.Create(CultureInfo.InvariantCulture, $"{Given.Name}-{shard}-{ordinal}");

    /// <summary>Ends in shard and ordinal, so that the ids of a shard's nodes sort like its pods.</summary>
    public NodeId Id => NodeId.Parse(string.Create(CultureInfo.InvariantCulture, $"{shard:x36}{ordinal:x4}"));

    public string Address { get; set; } = string.Create(CultureInfo.InvariantCulture, $"10.0.{shard}.{ordinal}");

    // ---- the pod
    public bool Exists { get; set; } = true;

    public bool IsReady { get; set; } = true;

    public bool IsTerminating { get; set; }

    public string Host { get; set; } = string.Create(CultureInfo.InvariantCulture, $"host-{(shard + ordinal) % 3}");

    /// <summary>Null where no rule under test reads the pod's containers.</summary>
    public string? Image { get; set; }

    public double CreatedSecondsAgo { get; set; } = 3600;

    /// <summary>Null for a container that runs since the pod was created.</summary>
    public V1ContainerStatus? Container { get; set; }

    /// <summary>The reason and message of the scheduler for a pod without a place.</summary>
    public string? Unschedulable { get; set; }

    // ---- the server
    /// <summary>Why the server does not answer; null for one that does.</summary>
    public string? WhyNoAnswer { get; set; }

    /// <summary>The pod of its master; null for a master.</summary>
    public string? Follows { get; set; }

    public SlotSet Slots { get; set; } = SlotSet.Empty;

    public long Epoch { get; set; } = shard + 1;

    /// <summary>The newest epoch that it has heard of; null for the newest that there is.</summary>
    public long? CurrentEpoch { get; set; }

    public long Keys { get; set; } = 100;

    public IReadOnlyList<(int Slot, string Peer)> Importing { get; set; } = [];

    public IReadOnlyList<(int Slot, string Peer)> Migrating { get; set; } = [];

    /// <summary>Slots of which it holds keys, as far as the operator asked.</summary>
    public SlotSet? KeysIn { get; set; }

    /// <summary>Whether the other nodes agreed that it failed.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Whether its cluster_state is ok.</summary>
    public bool IsOk { get; set; } = true;

    public ClusterNodeFlags Flags { get; set; }

    public IReadOnlyList<SlotMoveJob> Jobs { get; set; } = [];

    public SlotMoveMethod MoveMethod { get; set; }

    public VolumeLevel Volume { get; set; }

    /// <summary>Fields of INFO that differ, by name.</summary>
    public SortedDictionary<string, string> Info { get; } = new(StringComparer.Ordinal);

    /// <summary>Directives that differ from the configuration, by name.</summary>
    public SortedDictionary<string, string> Config { get; } = new(StringComparer.Ordinal);

    /// <summary>What it believes of other nodes where it is wrong or behind, by pod; null for a node that it does not know.</summary>
    public SortedDictionary<string, Func<ClusterNode, ClusterNode?>> Believes { get; } = new(StringComparer.Ordinal);

    /// <summary>Nodes in its table that none of the pods is.</summary>
    public List<ClusterNode> AlsoKnows { get; } = [];

    /// <summary>How many votes it has asked for; null where it does not count its messages.</summary>
    public long? VoteRequests { get; set; } = 0;

    public bool HasHostname { get; set; } = true;

    /// <summary>What was noted of it before this pass, where that differs from what is true now.</summary>
    public Func<MemberAnnotation, MemberAnnotation> Noted { get; set; } = note => note;
}
