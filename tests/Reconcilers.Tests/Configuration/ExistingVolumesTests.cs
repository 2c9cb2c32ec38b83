using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Rollout;

namespace Slotwise.Reconcilers.Tests.Configuration;

/// <summary>The pods have 100 MiB, so the wanted maxmemory is 60 MiB.</summary>
public sealed class ExistingVolumesTests
{
    const string Master = "orders-1-0";
    const string Refused = "refuses: InsufficientMemory";
    const string Postponed = "running servers keep their maxmemory";
    const string Unlimited = "servers start with maxmemory 0";

    static readonly RuleTable Table = new(Describe)
    {
        { "the keys fit", Recreated(), Unlimited },
        { "the volumes are empty", Recreated().Servers(server => server.Keys = 0), Unlimited },
        { "a full cache is slightly above its maxmemory", Recreated().Server(Master, Holds(61)), Unlimited },
        { "the keys do not fit", Recreated().Server(Master, Holds(63)), Refused, Postponed, Unlimited },
        { "loading has grown the tables of Redis 7.0", Recreated().Server(Master, Holds(68, 500_000)), Unlimited },
        {
            "later versions have a table for each slot",
            Recreated().Server(Master, Holds(68, 500_000)).Servers(server => server.Info["redis_version"] = "7.4.0"),
            Refused, Postponed, Unlimited
        },
        { "a shard still loads", Recreated().Silent(Master).Silent("orders-1-1"), Unlimited },
        { "a replica answers before its master", Recreated().Silent(Master), Postponed, Unlimited },
        {
            "the user accepts eviction",
            Recreated().Server(Master, Holds(80)).Annotated(RedisClusterAnnotations.AllowEviction.Name, "true")
        },
        { "the volumes were created with the cluster", WithoutMaxMemory().NeverFormed() },
        { "the cluster has formed, and the keys fit", OnKeptVolumes(WithoutMaxMemory()) },
        { "all servers have passed the check", Checked() },
        { "only the servers that answer have passed", Checked().Silent(Master).Silent("orders-1-1"), Unlimited },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static IEnumerable<string> Describe(ClusterView view)
    {
        if (MemoryLimit.RefuseMaxMemory(view) is { } refusal)
        {
            yield return $"refuses: {refusal.Reason}";
        }

        if (MemoryLimit.Postponed(view).Contains(MemoryLimit.Directive))
        {
            yield return Postponed;
        }

        if (ConfigFile.Next(view)[MemoryLimit.Directive] == "0")
        {
            yield return Unlimited;
        }
    }

    static Given WithoutMaxMemory() => Given.Cluster(3, storage: "1Gi")
        .MadeFrom(GivenUpdate.LessMemory)
        .Servers(server => server.Config[MemoryLimit.Directive] = "0");

    static Given Recreated() => OnKeptVolumes(WithoutMaxMemory().NeverFormed());

    /// <summary>The servers have the wanted maxmemory, and redis.conf does not have it yet.</summary>
    static Given Checked() => OnKeptVolumes(WithoutMaxMemory())
        .MadeFrom(spec => spec with { Config = Config((MemoryLimit.Directive, "0")) })
        .Wants(spec => spec with { Config = Config() })
        .Servers(server => server.Config[MemoryLimit.Directive] = server.Info[MemoryLimit.Directive] = $"{60 << 20}");

    static SortedDictionary<string, IntOrString> Config(params (string Name, IntOrString Value)[] directives) =>
        new(directives.ToDictionary(), StringComparer.Ordinal);

    static Given OnKeptVolumes(Given given) => given.Claim(Master, claim => claim with
    {
        Metadata = claim.Metadata with { CreationTimestamp = Given.Now.AddDays(-1) },
    });

    static Action<GivenServer> Holds(int mebibytes, int keys = 100) => server =>
    {
        server.Keys = keys;
        server.Info["used_memory"] = $"{(mebibytes + 1) << 20}";
        server.Info["used_memory_startup"] = $"{1 << 20}";
    };
}
