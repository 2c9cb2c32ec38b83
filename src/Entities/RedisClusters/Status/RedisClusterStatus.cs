namespace Slotwise.Entities;

/// <summary>What the cluster is, as last observed.</summary>
public sealed record RedisClusterStatus
{
    /// <summary>The metadata.generation that this status is about. An older one means that the last change was not looked at yet.</summary>
    public long? ObservedGeneration { get; init; }

    /// <summary>
    /// Ready, Reconciling and Stalled as kstatus has them; SlotsCovered, ReplicasInSync, Balanced and QuorumSafe beside
    /// them. QuorumSafe is True when all slots would take writes again, without a person, after the loss of any one
    /// node or zone. With storage also VolumeNearlyFull, which is True when a volume is filled to 80
    /// %; at 95 % no slot is moved there and no pod replaced. With auth also PasswordRequired; with tls also Encrypted
    /// and CertificateExpiring, which is True when a third of the certificate's life is left. With access also Exposed.
    /// In a service mesh also Meshed. With backup also BackupOverdue and BackupHeld, and with restoreFrom also
    /// Restored. With follow also Following and Promotable, and while writes are refused also ReadOnly. With
    /// autoscaling also Autoscaled, and while the shards carry unequal parts also Skewed. With backup.continuous also
    /// Archiving.
    /// </summary>
    [ListMap("type")]
    public IReadOnlyList<V1Condition> Conditions { get; init => field = value ?? []; } = [];

    /// <summary>Shards that exist, those being filled or emptied included; read by the scale subresource.</summary>
    public int ShardCount { get; init; }

    /// <summary>The shards that autoscaling has chosen; absent where that is spec.shards.</summary>
    public int? DesiredShards { get; init; }

    /// <summary>Selects one pod of each shard; read by the scale subresource for autoscalers.</summary>
    public string? Selector { get; init; }

    /// <summary>Hash slots that a reachable master owns, of 16384.</summary>
    public int SlotsAssigned { get; init; }

    /// <summary>Servers that are members of the cluster and ready: masters that serve, replicas whose link to their master is up.</summary>
    public int ReadyNodes { get; init; }

    /// <summary>readyNodes of all that are wanted, such as 6/6.</summary>
    public string? Ready { get; init; }

    /// <summary>slotsAssigned of all, such as 16384/16384.</summary>
    public string? Slots { get; init; }

    /// <summary>The shards, by index.</summary>
    [ListMap("index")]
    public IReadOnlyList<RedisClusterShardStatus> Shards { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The largest size that a volume of the cluster was asked to have; absent until every server has a volume.
    /// </summary>
    [StringLength(32)]
    public string? VolumeSize { get; init; }

    /// <summary>Where clients outside connect first, as HOST:PORT; absent without spec.access, and while its Service has no address.</summary>
    public string? ExternalAddress { get; init; }

    /// <summary>
    /// The Secret that connects an application, in the keys of the Service Binding specification; absent until a server
    /// accepts its credentials.
    /// </summary>
    public SecretReference? Binding { get; init; }

    /// <summary>When the last good backup was taken.</summary>
    public DateTimeOffset? LastBackupTime { get; init; }

    /// <summary>The seconds that can be restored; absent while no archiver answers.</summary>
    public RedisClusterHistory? History { get; init; }

    /// <summary>What is being done; absent when nothing is.</summary>
    public RedisClusterOperation? Operation { get; init; }
}
