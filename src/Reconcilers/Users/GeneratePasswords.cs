using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Keeps a <see cref="UserPasswordSecret"/> for each user with <c>generatePassword</c>. That Secret is the only record
/// of the password, so servers get a password only after it was stored.
/// </summary>
public static class GeneratePasswords
{
    public static RuleResult Plan(ClusterView view)
    {
        if (InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        List<RedisClusterUser> users = [.. view.Spec.Users.Where(user => user.GeneratePassword == true)];
        var generations =
            from user in users
            where Find(view, user.Name) is null
            select new GeneratePassword(view.Observation.Cluster, user.Name);
        return RuleResult.Of([.. generations, .. DeleteUnused(view, users)]);
    }

    /// <summary>Returns the Secret with a user's generated password; null until it exists and has a password.</summary>
    public static V1Secret? Find(ClusterView view, string user)
    {
        var name = UserPasswordSecret.NameOf(view.Observation.Key.Name, user);
        return view.Observation.Objects.Secrets.FirstOrDefault(secret => secret.Metadata.Name == name
            && view.IsOurs(secret)
            && Credentials.Read(secret, Credentials.ClientPasswordKey) is not null);
    }

    /// <summary>
    /// Deletes Secrets whose password is no longer valid, so that a later user of the same name does not inherit it.
    /// A Secret that the spec references stays.
    /// </summary>
    static IEnumerable<IStep> DeleteUnused(ClusterView view, List<RedisClusterUser> users) =>
        from secret in view.Observation.Objects.Secrets
        let owner = UserPasswordSecret.UserOf(secret.Metadata, view.Observation.Key.Name)
        where owner is not null && view.IsOurs(secret) && secret.Metadata.DeletionTimestamp is null
        where !users.Exists(user => user.Name == owner) && !IsStillValid(view, owner, secret)
        where !ClusterCaches.SecretsReferencedBy(view.Observation.Cluster).Contains(NamespacedName.Of(secret))
        select new DeleteObject<V1Secret>(view.Observation.Key.Namespace, secret.Metadata.Name!, secret.Metadata.Uid!);

    /// <summary>A replaced password is valid for its grace period, and until the new one can be read.</summary>
    static bool IsStillValid(ClusterView view, string user, V1Secret secret) =>
        UserState.Of(view).File.Find(user) is { } login
        && Credentials.Read(secret, Credentials.ClientPasswordKey) is { } password
        && login.PasswordHashes.Contains(ClientUsers.Hash(password));
}

/// <summary>Stores a new password for a user. The plan does not contain it, as plans are shown and logged.</summary>
public sealed record GeneratePassword(RedisCluster Cluster, string User) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Mounted;

    public StepLabel Label => new("generate-password");

    public string Description => $"generate the password of user {User}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // Read the live Secret, as the cache may not show one that the previous reconcile has created.
        var desired = UserPasswordSecret.Build(Cluster, User, context.Passwords.Next());
        var live = await LiveObjects.FindAsync<V1Secret>(context.Kubernetes, desired.Metadata, cancellationToken);
        if (live is not null && !live.Metadata.IsControlledBy(Cluster.Metadata.Uid))
        {
            return await LiveObjects.AdoptOrRefuseAsync(context.Kubernetes, live, desired.Metadata, cancellationToken);
        }

        return Credentials.Read(live, Credentials.ClientPasswordKey) is null
            ? await LiveObjects.ApplyAsync(context.Kubernetes, desired, live, cancellationToken)
            : StepOutcome.Skipped($"Secret {desired.Metadata.Name} has a password already");
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Apply(UserPasswordSecret.Build(Cluster, User, "generated"));

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsApply(view, UserPasswordSecret.Build(Cluster, User, ""), $"user {User} needs a password")];
}
