using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Warns of spec values that are probably mistakes, but are accepted.</summary>
public static class SpecWarnings
{
    public static IEnumerable<Condition> Find(ClusterView view)
    {
        if (BackupConditions.WarnAboutRestore(view) is { } restore)
        {
            yield return restore;
        }

        if (MemoryLimit.WarnAboveLimit(view) is { } warning)
        {
            yield return new(SpecWarning, true, "MaxMemoryAboveLimit", warning);
        }

        foreach (var found in CapacityConditions.FindWarnings(view))
        {
            yield return found;
        }

        if (view.Spec is { IsExposed: false, Access: { } access } && FindIgnored(access) is [_, ..] ignored)
        {
            yield return new(
                SpecWarning,
                true,
                "AccessIgnored",
                $"spec.access has {string.Join(" and ", ignored)}, but its type is Internal, the default, "
                + "so clients outside get no address: set spec.access.type to NodePort or LoadBalancer, "
                + "or remove spec.access");
        }
    }

    /// <summary>Builds the SpecWarning condition, which is present only while there is a warning.</summary>
    public static IEnumerable<Condition> Build(ClusterView view) =>
        Find(view).ToList() is [var first, ..] all
            ? [first with { Message = Join(all.Select(warning => warning.Message)) }]
            : [];

    static List<string> FindIgnored(RedisClusterAccess access)
    {
        (string Field, bool IsSet)[] fields =
        [
            ($"hostname {access.Hostname}", access.Hostname is not null),
            ("serviceAnnotations", access.ServiceAnnotations is { Count: > 0 }),
            ("loadBalancerClass", access.LoadBalancerClass is not null),
            ("loadBalancerSourceRanges", access.LoadBalancerSourceRanges is { Count: > 0 }),
            ("firstNodePort", access.FirstNodePort is not null),
            ("firstLoadBalancerPort", access.FirstLoadBalancerPort is not null),
        ];
        return [.. fields.Where(field => field.IsSet).Select(field => field.Field)];
    }
}
