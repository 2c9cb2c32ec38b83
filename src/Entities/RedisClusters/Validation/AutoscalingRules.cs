namespace Slotwise.Entities.Validation;

/// <summary>Validates <c>spec.autoscaling</c> and automatic volume growth.</summary>
static class AutoscalingRules
{
    public static IEnumerable<FieldError> Check(RedisClusterSpec spec)
    {
        if (spec.Storage is { MaxSize: { } most, Size: var size } && most < size)
        {
            yield return new("spec.storage.maxSize", $"{most}", $"is below the size of {size}: raise or remove it");
        }

        if (spec.Autoscaling is not { } range)
        {
            yield break;
        }

        if (range.MinShards > range.MaxShards)
        {
            yield return new(
                "spec.autoscaling.minShards",
                $"{range.MinShards}",
                $"is above maxShards, which is {range.MaxShards}: correct one of them");
        }

        if ((long)range.MaxShards * spec.ServersPerShard > RedisClusterRules.MaxServers)
        {
            yield return new(
                "spec.autoscaling.maxShards",
                $"{range.MaxShards}",
                $"makes more than {RedisClusterRules.MaxServers} servers: ask for fewer shards or replicas");
        }

        if (range.TargetMemoryPercent >= spec.EffectiveMaxMemoryPercent)
        {
            yield return new(
                "spec.autoscaling.targetMemoryPercent",
                $"{range.TargetMemoryPercent}",
                $"is never reached, as servers are full at the maxMemoryPercent of {spec.EffectiveMaxMemoryPercent}: "
                + "lower or remove it");
        }

        if (spec.Resources.Limits?.GetValueOrDefault("memory").Amount is not > 0)
        {
            yield return new("spec.resources.limits.memory", "", "is what spec.autoscaling measures against: set it");
        }

        if (spec.Rebalance.Mode == RebalanceMode.Manual)
        {
            yield return new(
                "spec.rebalance.mode", "Manual", "would leave the shards of spec.autoscaling empty: set it to Auto");
        }
    }
}
