using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Slotwise.Entities.Validation;

namespace Slotwise.Entities;

/// <summary>The source Redis that the cluster replicates. Set address or cluster.</summary>
public sealed record RedisClusterFollow : IPodSettings
{
    /// <summary>
    /// The source's HOST:PORT: a standalone server, a Sentinel, or any server of a cluster. The default port is 6379.
    /// It may be a URL without credentials, such as redis://old:6379/1, whose path is the database. rediss:// enables
    /// TLS.
    /// </summary>
    [StringLength(300, MinimumLength = 1)]
    public string? Address { get; init; }

    /// <summary>
    /// A source RedisCluster in this namespace. Its address, password and CA certificates are found automatically.
    /// </summary>
    [StringLength(40, MinimumLength = 1)]
    public string? Cluster { get; init; }

    /// <summary>
    /// The source database to copy into database 0. Other databases are skipped. If unset, keys outside database 0 stop
    /// the migration.
    /// </summary>
    [Range(0, int.MaxValue)]
    public int? Database { get; init; }

    /// <summary>Patterns of the keys to copy, such as cart:*. By default, all keys are copied.</summary>
    [MaxEntries(64)]
    [AtomicList]
    public IReadOnlyList<string>? Keys { get; init; }

    /// <summary>The ACL user on the source. If unset, the default user.</summary>
    [StringLength(256, MinimumLength = 1)]
    public string? User { get; init; }

    /// <summary>The Secret with the source user's password.</summary>
    public SecretKeyReference? PasswordSecret { get; init; }

    /// <summary>Enables TLS to the source. With {}, public CA certificates are trusted.</summary>
    [AtomicObject]
    public FollowTls? Tls { get; init; }

    /// <summary>Settings for a Sentinel that monitors several masters, or has its own password.</summary>
    [AtomicObject]
    public FollowSentinel? Sentinel { get; init; }

    /// <summary>
    /// Starts the switchover, which cannot be undone. CloseSource makes the source read-only, and loses no write.
    /// WritersStopped confirms that nobody writes to a source that cannot be kept read-only; writes are still blocked
    /// where possible. With database or keys, it confirms that for the selected keys only, and blocks no writes. Force
    /// makes the cluster writable immediately, and does not touch the source: writes not yet copied are lost. Detach
    /// makes the cluster an independent, writable copy once that is complete, and leaves the source alone.
    /// </summary>
    public Promotion? Promote { get; init; }

    /// <summary>The follower's Slotwise image. Defaults to the operator's.</summary>
    [StringLength(1024, MinimumLength = 1)]
    public string? Image { get; init; }

    /// <summary>
    /// CPU and memory of the follower. By default, it requests 250m, and its memory request and limit are 256Mi.
    /// </summary>
    public V1ResourceRequirements? Resources { get; init; }

    /// <summary>Additional labels of the follower's pod, such as for the source's network policy.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodLabels { get; init; }

    /// <summary>Annotations of the pod, such as those of a service mesh.</summary>
    [MaxEntries(64)]
    public IReadOnlyDictionary<string, string>? PodAnnotations { get; init; }

    /// <summary>Additional environment variables.</summary>
    [MaxEntries(64)]
    [ListMap("name")]
    public IReadOnlyList<PodVariable>? Env { get; init; }

    /// <summary>Where the pod may run.</summary>
    public PodPlacement? Scheduling { get; init; }

    /// <summary>From the field, or else from the URL.</summary>
    [JsonIgnore]
    public int? ChosenDatabase => Database ?? FollowAddress.Parse(Address)?.Database;

    /// <summary>Another choice of keys is another source.</summary>
    [JsonIgnore]
    public string SourceName
    {
        get
        {
            var server = FollowAddress.Parse(Address)?.Server ?? "an invalid address";
            var name = Address is null ? $"RedisCluster {Cluster}" : $"{server} {Sentinel?.MasterName}".Trim();
            string?[] parts = [ChosenDatabase is { } database ? $"database {database}" : null, NameKeys()];
            return parts is [null, null] ? name : $"{name} ({string.Join(", ", parts.OfType<string>())})";
        }
    }

    string? NameKeys()
    {
        const int LongestShown = 60;
        var all = string.Join(' ', Keys?.Order(StringComparer.Ordinal).ToList() ?? []);
        return all == "" ? null
            : all.Length <= LongestShown ? $"keys {all}"
            : $"key patterns {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(all)), 0, 4)}";
    }
}

/// <summary>How a follower encrypts its connections to the source.</summary>
public sealed record FollowTls
{
    /// <summary>The CA certificates that verify the source's certificates.</summary>
    public RootsReference? CaSecret { get; init; }

    /// <summary>A Secret with tls.crt and tls.key, for a source that asks clients for a certificate.</summary>
    public SecretReference? CertificateSecret { get; init; }

    /// <summary>
    /// The name to verify in every source server's certificate. Defaults to each server's own hostname, or else the
    /// host in address.
    /// </summary>
    [StringLength(253, MinimumLength = 1)]
    public string? ServerName { get; init; }
}

/// <summary>Settings for a source behind Sentinel.</summary>
public sealed record FollowSentinel
{
    /// <summary>The name under which the Sentinel monitors the master.</summary>
    [StringLength(256, MinimumLength = 1)]
    public string? MasterName { get; init; }

    /// <summary>The Secret with the Sentinel's own password.</summary>
    public SecretKeyReference? PasswordSecret { get; init; }
}

/// <summary>How a standby is promoted.</summary>
public enum Promotion
{
    CloseSource,
    WritersStopped,
    Force,
    Detach,
}
