using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.State;

/// <summary>The key with the follower's report. It also says which of two followers is the later one.</summary>
sealed class ReportKey(SlotRouter target, CancellationToken token)
{
    public static readonly LuaScript Script = new("report.lua", runsWhenFull: true);

    /// <summary>Counts the followers of a cluster, from 1.</summary>
    public long Number { get; private set; }

    public FollowReport? Read() => FollowReport.Read.Read(Run(FollowReport.Read));

    /// <summary>Shuts an earlier follower out: on a host that is cut off, one may still run.</summary>
    /// <returns>What that follower has left of this run.</returns>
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

    /// <param name="replaced">The report that alone may be replaced; null for any.</param>
    /// <param name="lineup">See <see cref="SlotRouter.Run"/>.</param>
    /// <returns>False if a later follower has taken over.</returns>
    public bool TryWrite(FollowReport report, string? replaced = null, string? lineup = null)
    {
        // A follower that has changed nothing leaves nothing behind.
        RedisArgument[] arguments = [Number, report.ToJson(), report.Source is null ? 60 : 0];
        var call = Script.OnKey(FollowKeys.Report, replaced is null ? arguments : [.. arguments, replaced]);
        return target.Run([call], token, lineup)[0] == RespValue.Integer(1);
    }

    public void RemoveMarks() => target.Run(
        SlotSet.Full.Select(slot => (slot, new RedisCommand(["UNLINK", .. FollowKeys.NotesOf(slot)]))), token);

    /// <summary>After the promotion. The operator keeps the news, so the key may expire.</summary>
    public void Tell(FollowReport report)
    {
        Run(new("HSET", FollowKeys.Report, FollowReport.Field, report.ToJson()));
        Run(new("EXPIRE", FollowKeys.Report, 3600));
    }

    public void Remove() => Run(new("UNLINK", FollowKeys.Report));

    RespValue Run(RedisCommand command) => target.Run([(FollowKeys.ReportSlot, command)], token)[0];
}
