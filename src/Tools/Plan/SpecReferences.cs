using Slotwise.Reconcilers.WriteAccess;
using Slotwise.Tools.NamespaceChecks;
using static Slotwise.Tools.Plan.SpecReference;

namespace Slotwise.Tools.Plan;

/// <summary>Lists the objects that a spec names, and that somebody other than the operator has to create.</summary>
static class SpecReferences
{
    public static IReadOnlyList<SpecReference> Of(RedisCluster cluster)
    {
        var spec = cluster.Spec;
        IEnumerable<SpecReference> all =
        [
            .. spec.ImagePullSecrets.SelectMany(secret => To("spec.imagePullSecrets", Secret, secret.Name)),
            .. To("spec.storage.storageClassName", StorageClass, spec.Storage?.StorageClassName),
            .. To("spec.scheduling.priorityClassName", PriorityClass, spec.Scheduling.PriorityClassName),
            .. PodTemplateReferences.Of(spec.PodTemplate),
            .. ToKey("spec.auth.passwordSecret", spec.Auth is { Enabled: true } auth ? auth.PasswordSecret : null),
            .. from user in spec.Users
               from secret in user.PasswordSecrets
               select new SpecReference($"spec.users[{user.Name}].passwordSecrets", Secret, secret.Name, secret.Key),
            .. OfTls(spec.Tls),
            .. OfStore("spec.backup.store", spec.Backup?.Store),
            .. OfJob("spec.backup.job", spec.Backup?.Job),
            .. To("spec.restoreFrom.backup", Backup, spec.RestoreFrom?.Backup),
            .. OfStore("spec.restoreFrom.store", spec.RestoreFrom?.Store),
            .. OfJob("spec.restoreFrom.job", spec.RestoreFrom?.Job),
            .. OfFollow(spec.Follow),
        ];
        var generated = GeneratedFor(cluster);
        return [.. all.Where(reference => !generated.Contains(reference.Target)).Distinct()];
    }

    /// <summary>
    /// Lists the objects named in the spec that an existing cluster still needs. Not needed are those for a finished
    /// restore or a promoted standby's source, and the StorageClass once a PVC is bound: manually provisioned volumes
    /// have a class name without such an object.
    /// </summary>
    public static IReadOnlyList<SpecReference> StillNeeded(ClusterView view)
    {
        var isPromoted = WriteState.Of(view).Current.Stage is FollowStage.Cleaning or FollowStage.Promoted;
        var isBound = view.Observation.Objects.Claims.Any(claim =>
            claim.Status?.Phase == "Bound" && claim.Spec?.StorageClassName == view.Spec.Storage?.StorageClassName);
        var spec = view.Spec with
        {
            RestoreFrom = RestoreState.Of(view).IsLocked ? view.Spec.RestoreFrom : null,
            Follow = isPromoted ? null : view.Spec.Follow,
            Storage = isBound ? null : view.Spec.Storage,
        };
        return Of(view.Observation.Cluster with { Spec = spec });
    }

    /// <summary>
    /// The names of objects that the operator creates for the cluster. A sidecar may refer to them, so they must not be
    /// reported as missing before the cluster exists.
    /// </summary>
    static List<string> GeneratedFor(RedisCluster cluster)
    {
        var name = cluster.Metadata.Name!;
        string?[] secrets =
        [
            .. NeighbourCheck.NeededSecrets(cluster),
            ClusterNames.BindingSecret(name),
            .. from user in cluster.Spec.Users
               where user.Binding == true
               select ClusterNames.BindingSecret(name, user.Name),
            cluster.Spec.Tls?.CertManager is null ? null : ClusterNames.TlsSecret(cluster),
        ];
        return
        [
            .. secrets.OfType<string>().Select(secret => $"{Secret}/{secret}"),
            $"{ConfigMap}/{ClusterNames.ConfigMap(name)}",
        ];
    }

    static IEnumerable<SpecReference> OfTls(RedisClusterTls? tls) =>
    [
        .. ToCertificate("spec.tls.secretName", tls?.SecretName),
        .. tls?.CaSecret is { } roots
            ? To("spec.tls.caSecret", Secret, roots.Name, roots.Key)
            : To("spec.tls.secretName", Secret, tls?.SecretName, ServerCertificate.AuthoritiesKey),
    ];

    static IEnumerable<SpecReference> OfStore(string field, BackupStore? store) => store is null ? [] :
    [
        .. To($"{field}.volume.claimName", Claim, store.Volume?.ClaimName),
        .. ToKey($"{field}.encryptionSecret", store.EncryptionSecret),
        .. To($"{field}.s3.caSecret", Secret, store.S3?.CaSecret?.Name, ServerCertificate.AuthoritiesKey),
        .. ToLogins($"{field}.s3.credentialsSecret", JobObjects.CredentialVariables(store with { Azure = null })),
        .. ToLogins($"{field}.azure.credentialsSecret", JobObjects.CredentialVariables(store with { S3 = null })),
    ];

    static IEnumerable<SpecReference> OfJob(string field, JobSettings? job) => job is null ? [] :
    [
        .. To($"{field}.serviceAccountName", ServiceAccount, job.ServiceAccountName),
        .. To($"{field}.scratch.claimName", Claim, job.Scratch?.ClaimName),
        .. OfPod(field, job),
    ];

    static IEnumerable<SpecReference> OfFollow(RedisClusterFollow? follow) => follow is null ? [] :
    [
        .. To("spec.follow.cluster", Cluster, follow.Cluster),
        .. ToKey("spec.follow.passwordSecret", follow.PasswordSecret),
        .. ToKey("spec.follow.sentinel.passwordSecret", follow.Sentinel?.PasswordSecret),
        .. To("spec.follow.tls.caSecret", Secret, follow.Tls?.CaSecret?.Name, follow.Tls?.CaSecret?.Key),
        .. ToCertificate("spec.follow.tls.certificateSecret", follow.Tls?.CertificateSecret?.Name),
        .. OfPod("spec.follow", follow),
    ];

    static IEnumerable<SpecReference> OfPod(string field, IPodSettings pod) =>
    [
        .. To($"{field}.scheduling.priorityClassName", PriorityClass, pod.Scheduling?.PriorityClassName),
        .. (pod.Env ?? []).SelectMany(variable => OfVariable($"{field}.env[{variable.Name}]", variable.ValueFrom)),
    ];

    static IEnumerable<SpecReference> OfVariable(string field, PodVariableSource? source) =>
    [
        .. ToSecretKey(field, source?.SecretKeyRef),
        .. source?.ConfigMapKeyRef is { Optional: not true } map ? To(field, ConfigMap, map.Name) : [],
    ];

    static IEnumerable<SpecReference> ToLogins(string field, IEnumerable<V1EnvVar> logins) =>
        logins.SelectMany(login => ToSecretKey(field, login.ValueFrom?.SecretKeyRef));

    static SpecReference[] ToSecretKey(string field, V1KeySelector? selector) =>
        selector is { Optional: not true } ? To(field, Secret, selector.Name, selector.Key) : [];

    static SpecReference[] ToCertificate(string field, string? secret) =>
    [
        .. To(field, Secret, secret, ServerCertificate.CertificateKey),
        .. To(field, Secret, secret, ServerCertificate.PrivateKey),
    ];

    static SpecReference[] ToKey(string field, SecretKeyReference? secret) =>
        To(field, Secret, secret?.Name, secret?.Key);

    static SpecReference[] To(string field, string kind, string? name, string? key = null) =>
        string.IsNullOrEmpty(name) ? [] : [new(field, kind, name, key)];
}
