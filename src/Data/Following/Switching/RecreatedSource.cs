using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>
/// Closes a former primary that was recreated in an empty namespace, where its own operator cannot know of the
/// switchover. Each recreated cluster is judged once, so its user can open it.
/// </summary>
sealed class RecreatedSource(SourceFinder finder, IPorts ports, CancellationToken token)
{
    /// <summary>Only a cluster that follows, or that was promoted, has this user.</summary>
    const string FollowerUser = "user slotwise-follower ";

    /// <summary>See <see cref="FollowReport.Former"/>; null while the orders name the latest one.</summary>
    public SourceCluster? Judged { get; private set; }

    /// <summary>See <see cref="FollowReport.FoundOpen"/>.</summary>
    public string? FoundOpen { get; private set; }

    public void Watch(SourceCluster former, int bar, SlotRouter target)
    {
        try
        {
            var shards = finder.Find();
            if (finder.Uid is { } uid && uid != (Judged ?? former).Uid && !IsOwn(uid, target))
            {
                using var gate = new SourceGate(shards, name: null, ports, token);
                Judge(gate, former, bar);
            }
        }
        catch (TransferException error) when (error.Reason == Failure.SourceRefused)
        {
            FoundOpen ??= $"the source refused the follower at {ports.Now:yyyy-MM-dd HH:mm:ss} UTC, so it is "
                + "unknown whether it was recreated and takes writes";
        }
    }

    /// <summary>The source's address may lead to the promoted cluster by now.</summary>
    static bool IsOwn(string uid, SlotRouter target)
    {
        target.Refresh();
        return target.Masters.Any(master => SourceGate.UidOf(master.Info) == uid);
    }

    void Judge(SourceGate gate, SourceCluster former, int bar)
    {
        if (gate.IdentifyCluster() is not { } found || found.Uid != finder.Uid)
        {
            return;
        }

        if (found.BusPort == former.BusPort && !gate.UsersHave(WriteBar.ReadOnlyMark) && !gate.UsersHave(FollowerUser))
        {
            gate.CloseForGood(bar, wasClosed: _ => false, found.Uid);
            FoundOpen = "the source was recreated and was writable, until the follower blocked its writes at "
                + $"{ports.Now:yyyy-MM-dd HH:mm:ss} UTC";
        }

        Judged = former with { Uid = found.Uid };
    }
}
