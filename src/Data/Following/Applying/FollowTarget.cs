using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>The standby cluster that a follower writes to. All threads of the follower share it.</summary>
sealed class FollowTarget : IDisposable
{
    readonly Lock _copying = new();
    (string Lineup, Libraries[] Sources) _functions = ("", []);

    /// <param name="script">An extra script to load on every master, in addition to apply.lua.</param>
    public FollowTarget(ServerList servers, LuaScript script, IPlatform platform, CancellationToken token)
    {
        Moves = new MovedSlots(platform);
        Router = new SlotRouter(servers, [.. ApplyScript.Variants, script], Moves.RecordMasters, platform, token);
    }

    public SlotRouter Router { get; }

    public MovedSlots Moves { get; }

    /// <summary>
    /// A value that changes whenever the slot offsets stored in the cluster may differ from those cached in memory:
    /// when the set of masters changes, or when offsets are invalidated.
    /// </summary>
    public string Lineup => $"{Moves.Invalidations} {Router.MastersId}";

    /// <summary>Sends a query to any master. An <c>ERR</c> reply is returned, and other errors are thrown.</summary>
    public RespValue QueryAnyMaster(RedisCommand query)
    {
        if (Router.Masters is not [var master, ..])
        {
            throw new TransferException(Failure.Interrupted, "no master of the cluster answers");
        }

        // Not cancellable, because cancelling would close a connection that other threads share.
        var reply = master.Send([query], CancellationToken.None)[0];
        return reply.ErrorCode == "ERR" ? reply : master.Check(query.Name, reply);
    }

    /// <summary>Loads the source's function libraries on the masters, unless they already have them.</summary>
    /// <param name="sources">The libraries of each source master, or null where they were not read yet.</param>
    public void CopyFunctions(IEnumerable<Libraries?> sources, CancellationToken token)
    {
        lock (_copying)
        {
            var lineup = Lineup;
            var all = sources.ToList();
            var known = all.OfType<Libraries>().ToArray();
            if (all.Count > 0 && known.Length == all.Count
                && (lineup != _functions.Lineup || !known.SequenceEqual(_functions.Sources)))
            {
                Libraries.Copy(known, Router.Masters, token);
                _functions = (lineup, known);
            }
        }
    }

    public void Dispose() => Router.Dispose();
}
