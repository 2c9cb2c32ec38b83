using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Refuses an image whose server cannot follow the masters, or one that this operator does not know. Nothing is touched
/// then. An older image can be restored until the first master runs the newer one; after that only if its server reads
/// what the newer one writes.
/// </summary>
public static class RefuseImage
{
    /// <summary>Why no pod may be replaced; null where pods may.</summary>
    public static Refusal? Refuse(ClusterView view) => view.GetOrDerive(nameof(RefuseImage), Check);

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
            if (master.Version is { } version && !wanted.CanFollow(version))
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
    /// What a pod of the wanted template runs: as one says that exists, else as the name of the image suggests. Null
    /// while nothing is due, or where neither tells: then the first pod of the template finds out.
    /// </summary>
    static ServerVersion? WantedVersion(ClusterView view)
    {
        if (!RollState.Of(view).Shards.Any(shard => shard.IsDue))
        {
            return null;
        }

        // The tag of an image that the masters run already may be no server's version.
        var isImageNew = view.Masters.Any(master => master.Pod.Image != view.Spec.Image);
        return view.Members
            .Where(member => IsCurrent(view, member))
            .Select(member => member.Version)
            .FirstOrDefault(version => version is not null)
            ?? (isImageNew ? ServerVersion.Expect(view.Spec.Image) : null);
    }

    static bool IsCurrent(ClusterView view, Member member) =>
        RollState.Of(view).Find(member.Shard)?.IsCurrent(member.Pod) == true;
}
