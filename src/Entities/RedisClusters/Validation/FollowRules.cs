namespace Slotwise.Entities.Validation;

/// <summary>The rules of <c>spec.follow</c>.</summary>
static class FollowRules
{
    const int MaxPatternLength = 256;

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
        else if (follow.Address is { } address && FollowAddress.Parse(address) is null)
        {
            yield return new(
                "spec.follow.address",
                FollowAddress.MayHoldPassword(address) ? "(hidden, as it may hold a password)" : address,
                "must be HOST:PORT or a URL such as redis://old-redis:6379/1, without credentials and options: put "
                + "credentials into user and passwordSecret");
        }
        else if (follow.Cluster == cluster.Metadata.Name)
        {
            yield return new("spec.follow.cluster", follow.Cluster!, "is this cluster itself: name another one");
        }

        if (FollowAddress.Parse(follow.Address)?.Database is { } named && named != follow.ChosenDatabase)
        {
            yield return new(
                "spec.follow.database", $"{follow.Database}", $"the address names database {named}: remove one");
        }

        foreach (var pattern in follow.Keys?.Where(one => one is not { Length: > 0 and <= MaxPatternLength }) ?? [])
        {
            yield return new(
                "spec.follow.keys",
                string.Concat(pattern?.Take(40) ?? []),
                $"a pattern must have 1 to {MaxPatternLength} characters, as in cart:*: correct or remove it");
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
