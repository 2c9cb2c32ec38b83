using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Refuses an image whose server version is unsupported or cannot replicate the current masters. An upgrade can be
/// reverted until the first master runs the new version; after that, only if the old one can read the new one's data.
/// </summary>
public static class RefuseImage
{
    /// <summary>Returns the refusal that blocks all pod replacements; null if the image is acceptable.</summary>
    public static Refusal? Refuse(ClusterView view) => view.GetOrCompute(nameof(RefuseImage), Check);

    static Refusal? Check(ClusterView view)
    {
        foreach (var member in view.Members.Where(member => IsCurrent(view, member)))
        {
            if (member.Version is { IsSupported: false } unknown)
            {
                return new Refusal(
                    "UnsupportedVersion",
                    $"{member} runs {unknown}, which this release does not support: "
                    + "set spec.image to Redis 7.0 to 8.x or Valkey 7.2 to 9");
            }
        }

        if (WantedVersion(view) is not { } wanted)
        {
            return null;
        }

        foreach (var master in view.Masters.Where(master => !master.Server.Slots.IsEmpty))
        {
            if (master.Version is { } version && !wanted.CanReplicate(version))
            {
                return new Refusal(
                    "DowngradeRefused",
                    $"spec.image {view.Spec.Image}: {master} runs {version}, and {wanted} cannot read all it writes. "
                    + $"No pod is replaced; set spec.image to {version} or newer, "
                    + "or move the keys to a new RedisCluster by its spec.follow.cluster");
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the server version of the desired template: as a running pod of it reports, else as the image name
    /// suggests. Null if no update is due or the version is unknown, in which case the canary pod will show it.
    /// </summary>
    static ServerVersion? WantedVersion(ClusterView view)
    {
        if (!RolloutState.Of(view).Shards.Any(shard => shard.NeedsUpdate))
        {
            return null;
        }

        // Guess the version from the image's tag only if some master does not run that image yet, as the tag may not be
        // a server version.
        var isImageNew = view.Masters.Any(master => master.Pod.Image != view.Spec.Image);
        return view.Members
            .Where(member => IsCurrent(view, member))
            .Select(member => member.Version)
            .FirstOrDefault(version => version is not null)
            ?? (isImageNew ? ServerVersion.FromImage(view.Spec.Image) : null);
    }

    static bool IsCurrent(ClusterView view, Member member) =>
        RolloutState.Of(view).Find(member.Shard)?.IsCurrent(member.Pod) == true;
}
