using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.State;

/// <summary>Accesses the Redis key that holds the follower's report and fences off older followers.</summary>
sealed class ReportKey(SlotRouter target, CancellationToken token)
{
    public static readonly LuaScript Script = new("report.lua", allowsOom: true);

    /// <summary>This follower's sequence number in the cluster, starting at 1. The highest number wins.</summary>
    public long Number { get; private set; }

    public FollowReport? Read() => FollowReport.Read.Read(Run(FollowReport.Read));

    /// <summary>Fences off the previous follower, which may still be running on a partitioned node.</summary>
    /// <returns>That follower's last report if it belongs to the same run, otherwise a new report.</returns>
    public FollowReport TakeOver(string run)
    {
        var reply = Run(FollowReport.Read);
        var found = FollowReport.Read.Read(reply) is { } report && report.Run == run ? report : new FollowReport(run);
        reply.TryGetEntry("follower", out var earlier);
        Number = (earlier.TryGetInteger(out var number) ? number : 0) + 1;
        if (!TryWrite(found, reply.TryGetEntry(FollowReport.Field, out var json) ? $"{json}" : ""))
        {
            throw new TransferException(Failure.Interrupted, "another follower has just reported");
        }

        foreach (var master in target.Masters.Where(master => master.Address.Login is not null))
        {
            master.Run(new("CLIENT", "KILL", "USER", master.Address.Login!.User), token);
        }

        return found;
    }

    /// <summary>Stores the follower's report in the standby cluster.</summary>
    /// <param name="replaced">The JSON that the stored report must match, or null to write unconditionally.</param>
    /// <param name="lineup">See <see cref="SlotRouter.Run"/>.</param>
    /// <returns>False if a newer follower has taken over.</returns>
    public bool TryWrite(FollowReport report, string? replaced = null, string? lineup = null)
    {
        // Until the first copy begins, the report key expires after 60 s, so an unused follower leaves nothing behind.
        RedisArgument[] arguments = [Number, report.ToJson(), report.Source is null ? 60 : 0];
        var call = Script.OnKey(FollowKeys.Report, replaced is null ? arguments : [.. arguments, replaced]);
        return target.Run([call], token, lineup)[0] == RespValue.Integer(1);
    }

    public void RemoveMarks() => target.Run(
        SlotSet.Full.Select(slot => (slot, new RedisCommand(["UNLINK", .. FollowKeys.StateKeysOf(slot)]))), token);

    /// <summary>Writes a report after the promotion. The operator stores its content, so the key may expire.</summary>
    public void WriteAfterPromotion(FollowReport report)
    {
        Run(new("HSET", FollowKeys.Report, FollowReport.Field, report.ToJson()));
        Run(new("EXPIRE", FollowKeys.Report, 3600));
    }

    public void Remove() => Run(new("UNLINK", FollowKeys.Report));

    RespValue Run(RedisCommand command) => target.Run([(FollowKeys.ReportSlot, command)], token)[0];
}
