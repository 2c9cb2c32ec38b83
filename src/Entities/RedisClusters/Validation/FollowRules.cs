namespace Slotwise.Entities.Validation;

/// <summary>The rules of <c>spec.follow</c>.</summary>
static class FollowRules
{
    public static IEnumerable<FieldError> Check(RedisCluster cluster)
    {
        if (cluster.Spec.Follow is not { } follow)
        {
            yield break;
        }

        if (follow.Address is null == follow.Cluster is null)
        {
            yield return new(
                "spec.follow", follow.Cluster is null ? "" : "address, cluster", "needs address or cluster");
        }
        else if (follow.Address is { } address && follow.ParseAddress() is null)
        {
            // Without what may be a password.
            yield return new(
                "spec.follow.address",
                address.Split('@')[^1].Split(',', '?')[0],
                "must be HOST:PORT alone, as in old-redis:6379: put credentials into user and passwordSecret");
        }
        else if (follow.Cluster == cluster.Metadata.Name)
        {
            yield return new("spec.follow.cluster", follow.Cluster!, "is this very cluster: name another one");
        }

        if (follow is { User: { } user and not "default", PasswordSecret: null })
        {
            yield return new("spec.follow.user", user, "needs its password: set spec.follow.passwordSecret");
        }

        foreach (var error in ResourceRules.Check("spec.follow.resources", follow.Resources))
        {
            yield return error;
        }
    }
}
