namespace Slotwise.Entities.Validation;

/// <summary>Validates the user's settings for the pod of a Job or a follower.</summary>
static class PodSettingsRules
{
    public static IEnumerable<FieldError> Check(string field, IPodSettings? pod) =>
    [
        .. CheckAnnotations($"{field}.podAnnotations", pod?.PodAnnotations),
        .. CheckLabels($"{field}.scheduling.nodeSelector", pod?.Scheduling?.NodeSelector),
        .. from one in (pod?.Env ?? []).Index()
           let remedy = FindError(one.Item)
           where remedy is not null
           select new FieldError($"{field}.env[{one.Index}]", one.Item.Name, remedy),
    ];

    public static IEnumerable<FieldError> CheckJob(string field, JobSettings? job, params BackupStore?[] stores) =>
    [
        .. ResourceRules.Check($"{field}.resources", job?.Resources),
        .. Check(field, job),
        .. CheckScratch($"{field}.scratch", job?.Scratch, stores),
        .. CheckLabels($"{field}.podLabels", job?.PodLabels),
        .. from key in job?.PodLabels?.Keys ?? []
           where key is RedisClusterLabels.Cluster or RedisClusterLabels.Job or RedisClusterLabels.Gateway
               or RedisClusterLabels.Follower or RedisClusterLabels.Relay or RedisClusterLabels.Archiver
               or RedisClusterLabels.Store
           select new FieldError($"{field}.podLabels", key, "the operator finds its pods by this label: remove it"),
    ];

    public static IEnumerable<FieldError> CheckAnnotations(string field, IReadOnlyDictionary<string, string>? given) =>
        from key in given?.Keys ?? []
        where NetworkPolicyRules.CheckLabel(field, key.ToLowerInvariant(), []).Any()
        select new FieldError(field, key, "is not a valid annotation key: write [DOMAIN/]NAME");

    static IEnumerable<FieldError> CheckScratch(string field, JobScratch? scratch, BackupStore?[] stores)
    {
        if (scratch is { Size.Amount: < 1 << 20 or > 1L << 50 })
        {
            yield return new($"{field}.size", $"{scratch.Size}", "must be 1Mi to 1Pi, as in 20Gi");
        }

        if (scratch?.ClaimName is { } claim && stores.Any(store => store?.Volume?.ClaimName == claim))
        {
            yield return new(
                $"{field}.claimName", claim, "is the PVC of a store, which a replay could fill: name another");
        }
    }

    static IEnumerable<FieldError> CheckLabels(string field, IReadOnlyDictionary<string, string>? labels) =>
        labels?.SelectMany(label => NetworkPolicyRules.CheckLabel(field, label.Key, [label.Value])) ?? [];

    static string? FindError(PodVariable variable) => variable switch
    {
        { Name: "SLOTWISE_TASK" } => "the operator sets this variable: remove it",
        _ when !FieldRanges.Matches(variable.Name, "^[-._a-zA-Z][-._a-zA-Z0-9]*$") =>
            "is not a valid variable name: write letters, digits and _",
        { ValueFrom: null } => null,
        { Value: null, ValueFrom: { SecretKeyRef.Name: not null, ConfigMapKeyRef: null } } => null,
        { Value: null, ValueFrom: { SecretKeyRef: null, ConfigMapKeyRef.Name: not null } } => null,
        _ => "needs one of value, valueFrom.secretKeyRef and valueFrom.configMapKeyRef, the latter with name and key",
    };
}
