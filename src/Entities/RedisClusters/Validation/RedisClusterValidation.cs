namespace Slotwise.Entities.Validation;

/// <summary>
/// What the schema of the resource demands, checked again: ranges, rules between fields, and the inside of <c>podTemplate</c>, which no schema can see.
/// </summary>
public static class RedisClusterValidation
{
    /// <summary>Whether a resource can be carried out.</summary>
    /// <param name="resource">As read from the API server.</param>
    /// <param name="errors">Every field at fault; empty if there is none.</param>
    public static bool TryValidate(RedisCluster resource, out IReadOnlyList<FieldError> errors)
    {
        // First and alone, as the other checks would take long and find much in so much.
        var most = Math.Max(resource.Spec.Shards, resource.Spec.Autoscaling?.MaxShards ?? 0);
        errors = [.. RepeatedSize.Check(resource.Spec with { Shards = most })];
        if (errors.Count > 0)
        {
            return false;
        }

        errors =
        [
            // zero shards have a rule of their own, with a better remedy
            .. FieldRanges.Check("spec", resource.Spec).Where(error => error is not { Field: "spec.shards", Value: "0" }),
            .. RedisClusterRules.All.SelectMany(rule => Broken(rule, rule.Check?.Invoke(resource))),
            .. ResourceRules.Check("spec.resources", resource.Spec.Resources),
            .. PodTemplateRules.Check(resource.Spec.PodTemplate),
            .. ModuleRules.Check(resource.Spec.Modules),
            .. BackupRules.Check(resource.Spec),
            .. FollowRules.Check(resource),
            .. PodSettingsRules.Check("spec.follow", resource.Spec.Follow),
            .. AutoscalingRules.Check(resource.Spec),
            .. NetworkPolicyRules.Check(resource.Spec.NetworkPolicy),
            .. CommonMetadataRules.Check(resource.Spec),
            .. resource.Spec.Metrics is { Enabled: true } metrics ? CheckExporter(resource.Spec, metrics) : [],
        ];
        return errors.Count == 0;
    }

    /// <summary>Whether a spec can be reached from what exists.</summary>
    /// <param name="spec">What is wanted.</param>
    /// <param name="hasVolumes">Whether the cluster has servers, all of them with a volume.</param>
    /// <param name="errors">Every field at fault; empty if there is none.</param>
    public static bool TryValidateChange(RedisClusterSpec spec, bool hasVolumes, out IReadOnlyList<FieldError> errors)
    {
        errors =
            [.. RedisClusterRules.All.SelectMany(rule => Broken(rule, rule.CheckChange?.Invoke(spec, hasVolumes)))];
        return errors.Count == 0;
    }

    static IEnumerable<FieldError> CheckExporter(RedisClusterSpec spec, RedisClusterMetrics metrics) =>
        [.. ResourceRules.Check("spec.metrics.resources", metrics.Resources), .. PodTemplateRules.CheckBesideExporter(spec.PodTemplate, metrics)];

    static IEnumerable<FieldError> Broken(ValidationRule rule, IEnumerable<Violation>? violations) =>
        (violations ?? []).Select(violation => new FieldError(violation.Field, violation.Value, rule.Message));
}
