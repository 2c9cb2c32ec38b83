using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Keeps each <see cref="BindingSecret"/> current. The Secret reflects the servers, not the spec: it gets a password or
/// TLS only when every responding server has them.
/// </summary>
public static class PublishBinding
{
    public static RuleResult Plan(ClusterView view)
    {
        if (view.Members.Count == 0 || RestoreState.Of(view).WasLocked)
        {
            return RuleResult.Nothing;
        }

        List<RedisClusterUser> users = [.. view.Spec.Users.Where(user => user.Binding == true)];
        IStep?[] steps =
        [
            Publish(view, AclUser.Default, ChoosePassword(view)),
            .. InvalidSpec.Of(view).Count > 0 ? [] : users
                .Select(user => Publish(view, user.Name, ChoosePassword(view, user)))
                .Concat(DeleteOthers(view, [AclUser.Default, .. users.Select(user => user.Name)])),
        ];
        return RuleResult.Of([.. steps.OfType<IStep>()]);
    }

    /// <summary>Returns the user's current binding Secret; null if the cluster has none.</summary>
    public static V1Secret? Find(ClusterView view, string user = AclUser.Default) => FindOwn(view, NameOf(view, user));

    static string NameOf(ClusterView view, string user) => ClusterNames.BindingSecret(view.Observation.Key.Name, user);

    /// <summary>Returns the step that writes a user's connection Secret; null if there is nothing to write.</summary>
    /// <param name="accepted">The desired password once servers accept it; null keeps the published one.</param>
    static ApplyBinding? Publish(ClusterView view, string user, byte[]? accepted)
    {
        var live = Find(view, user);
        if ((accepted ?? Read(live)) is not { } password || (live is null && IsNamedBySpec(view, NameOf(view, user))))
        {
            return null;
        }

        var roots = OffersTls(view) ? FindRoots(view) : null;
        var isApplied = live is not null && view.Cache.GetOrCompute(
            $"{nameof(PublishBinding)} {user}",
            (live.Metadata.Uid, live.Metadata.ResourceVersion, ClientUsers.Hash(password), roots),
            () => ObjectApplier.IsApplied(Build(), live));
        return isApplied ? null : new ApplyBinding(Build(), view.Observation.Cluster.Metadata.Uid!, user);

        V1Secret Build() => BindingSecret.Build(view.Observation.Cluster, password, roots, user);
    }

    static IEnumerable<IStep?> DeleteOthers(ClusterView view, List<string> users) =>
        from secret in view.Observation.Objects.Secrets
        where view.IsOurs(secret) && BindingSecret.IsBindingSecret(secret.Metadata, view.Observation.Key.Name)
        where secret.Metadata.DeletionTimestamp is null
        where !users.Exists(user => NameOf(view, user) == secret.Metadata.Name)
        select new DeleteObject<V1Secret>(view.Observation.Key.Namespace, secret.Metadata.Name!, secret.Metadata.Uid!);

    /// <summary>Returns the servers' CAs. A generated CA's successor is among them long before it is used.</summary>
    static string FindRoots(ClusterView view)
    {
        var roots = CredentialKeys.AllRoots.Read(view.Observation.CredentialsSecret) ?? "";
        return view.Spec.Tls is { IsGenerated: true }
            ? AuthoritySecret.AddRoots(roots, GenerateCertificate.FindSecret(view))
            : roots;
    }

    /// <summary>Whether to publish TLS. It waits for hostnames, as clients cannot verify a redirect to an IP.</summary>
    static bool OffersTls(ClusterView view) => view.Spec.Tls is null
        ? view.Members.Any(TlsState.HasOnlyTls)
        : TlsState.Of(view) is { StartsEncrypted: true } tls
            && (tls.IsTlsOnly || !ConfigState.Of(view).IsSwitchingToHostnames);

    /// <summary>Whether the spec references this Secret. If so, it is the user's, even before it exists.</summary>
    static bool IsNamedBySpec(ClusterView view, string name) =>
        ClusterCaches.SecretsReferencedBy(view.Observation.Cluster).Any(secret => secret.Name == name);

    static byte[]? ChoosePassword(ClusterView view, RedisClusterUser user) =>
        ReadFirstPassword(view, user) is { } password
        && view.Members.All(member => member.Server.Users?.FirstOrDefault(one => one.Name == user.Name)?.PasswordHashes
            .Contains(ClientUsers.Hash(password)) == true)
            ? password
            : null;

    static byte[]? ReadFirstPassword(ClusterView view, RedisClusterUser user) => user switch
    {
        { GeneratePassword: true } => Read(GeneratePasswords.Find(view, user.Name)),
        { PasswordSecrets: [var first, ..] } =>
            Read(view.Observation.ReferencedSecrets.GetValueOrDefault(first.Name), first.Key),
        _ => null,
    };

    static byte[]? ChoosePassword(ClusterView view)
    {
        var generated = Read(FindOwn(view, ClusterNames.AuthSecret(view.Observation.Key.Name)));
        byte[]?[] candidates = view.Spec.Auth switch
        {
            // Without spec.auth, publish what the servers accept: no password, the published or the generated one.
            null => [[], Read(Find(view)), generated],
            { Enabled: false } => [[]],
            { PasswordSecret: { } given } =>
                [Read(view.Observation.ReferencedSecrets.GetValueOrDefault(given.Name), given.Key)],
            _ => [generated],
        };
        return candidates.OfType<byte[]>().FirstOrDefault(password => IsAccepted(view, password));
    }

    /// <summary>
    /// Whether all servers accept this password for the user <c>default</c>. A server whose ACL users were not queried
    /// counts as accepting it: they are queried unless the cluster never had a password.
    /// </summary>
    static bool IsAccepted(ClusterView view, byte[] password) => view.Members.All(member =>
        member.Server.Users?.FirstOrDefault(user => user.Name == AclUser.Default) is not { } user
        || user.Login == AclUser.NoPassword
        || user.PasswordHashes.Contains(ClientUsers.Hash(password)));

    /// <summary>Reads a password without a trailing line break. Servers accept it with or without one.</summary>
    static byte[]? Read(V1Secret? secret, string key = Credentials.ClientPasswordKey) =>
        secret?.Data?.GetValueOrDefault(key) is { Length: <= Credentials.MaxPasswordLength } value
            ? value.AsSpan().TrimEnd("\r\n"u8).ToArray()
            : null;

    static V1Secret? FindOwn(ClusterView view, string name) =>
        view.Observation.Objects.Secrets.FirstOrDefault(secret => secret.Metadata.Name == name && view.IsOurs(secret));
}

/// <summary>
/// Writes a binding Secret. A refusal only causes an event and blocks nothing: the servers do not need the Secret, and
/// the namespace may have an unrelated Secret of this name, or an exhausted quota.
/// </summary>
public sealed record ApplyBinding(V1Secret Desired, string ClusterUid, string User) : IObjectStep
{
    static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(1);

    public StepLabel Label => new("apply-binding");

    public string Description => $"apply Secret {Desired.Metadata.Name}";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        StepOutcome outcome;
        try
        {
            outcome = await new ApplyObject<V1Secret>(Desired, ClusterUid).ExecuteAsync(api, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            outcome = LiveObjects.ToOutcome(e, Description);
        }

        return outcome.Result == StepResult.Refused
            ? outcome with
            {
                Event = "BindingRefused",
                IsEventOnly = true,
                RetriesEveryReconcile = false,
                RetryAfter = RetryDelay,
            }
            : outcome;
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Apply(Desired);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        User == AclUser.Default && PublishBinding.Find(view) is null
            ? []
            : [this.AsApply(view, Desired, "applications read it")];
}
