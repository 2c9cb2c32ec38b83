using Slotwise.Data.Servers;

namespace Slotwise.Data.Following;

/// <summary>Says that a slot has exactly the source's writes up to an offset of a history.</summary>
/// <param name="Text">As the target has it. A question mark at its end takes the proof back.</param>
sealed record Mark(string Text, string History, long Offset, int Database)
{
    public bool IsProof => Text is [.., not '?'];

    public static Mark At(string history, long offset, int database) =>
        new($"{history} {offset} {database}", history, offset, database);

    /// <summary>For a slot that is being copied. No two are equal, so a copy can only end where it began.</summary>
    public static Mark Copying(string history) => Parse($"{history} {Random.Shared.Next()} 0?");

    public static Mark Parse(string text) =>
        text.TrimEnd('?').Split(' ') is [var history, var first, var second]
        && long.TryParse(first, out var offset) && int.TryParse(second, out var database)
            ? new(text, history, offset, database)
            : new(text, "", 0, 0);
}

/// <summary>The marks of the slots that one feed holds. Keys change only together with their slot's mark.</summary>
/// <param name="verified">The target's masters from before the first mark is read.</param>
sealed class SlotMarks(SlotRouter target, string verified, CancellationToken token)
{
    public static readonly LuaScript Script = new("apply.lua");
    public static readonly LuaScript FreeingScript = new("apply.lua", runsWhenFull: true);

    readonly Dictionary<int, Mark> _marks = [];

    /// <summary>The slots that may have keys to be read again.</summary>
    public HashSet<int> Owing { get; } = [];

    public Mark this[int slot] => _marks[slot];

    public SlotSet Where(SlotSet slots, Func<Mark, bool> test) => SlotSet.Of([.. slots.Where(at => test(_marks[at]))]);

    /// <returns>Whether the target has the marks that were known.</returns>
    public bool Load(SlotSet slots)
    {
        var areSame = true;
        foreach (var some in slots.Chunk(4096))
        {
            var texts = target.Run(some.Select(slot => (slot, new RedisCommand("GET", FollowKeys.Mark(slot)))), token);
            foreach (var (slot, mark) in some.Zip(texts.Select(text => Mark.Parse(text.AsText() ?? ""))))
            {
                areSame &= mark == _marks.GetValueOrDefault(slot);
                _marks[slot] = mark;
            }

            var proven = Array.FindAll(some, slot => _marks[slot].IsProof);
            var questions = proven.Select(slot => (slot, new RedisCommand("EXISTS", FollowKeys.Owed(slot))));
            foreach (var (slot, owes) in proven.Zip(target.Run(questions, token)))
            {
                Note(slot, _marks[slot], owes);
            }
        }

        return areSame;
    }

    /// <summary>After a failover, a slot without new writes would not show that it has lost some.</summary>
    public void Verify(SlotSet slots, string lineup) =>
        verified = lineup == verified || Load(slots) ? lineup : throw Lost();

    /// <param name="lineup">See <see cref="SlotRouter.Run"/>.</param>
    public void Move(IEnumerable<(int Slot, Mark Next, IEnumerable<Change> Changes)> moves, string? lineup = null)
    {
        foreach (var some in moves.Chunk(2048))
        {
            var replies = target.Run(some.Select(move => Call(move.Slot, move.Next, move.Changes)), token, lineup);
            foreach (var (move, reply) in some.Zip(replies))
            {
                Note(move.Slot, reply == RespValue.Integer(-1) ? throw Lost() : move.Next, reply);
            }
        }
    }

    public void Move(SlotSet slots, Mark next, IEnumerable<Change> changes, string? lineup = null) =>
        Move(slots.Select(slot => (slot, next, changes)), lineup);

    /// <summary>Gives slots their first mark without a script, which is quicker. A full server refuses that.</summary>
    public void Create(SlotSet slots, Mark first, string lineup)
    {
        var sets = slots.Select(at => (at, new RedisCommand("SET", FollowKeys.Mark(at), first.Text, "NX", "GET")));
        foreach (var (slot, found) in slots.Zip(target.Run(sets, token, lineup)))
        {
            _marks[slot] = (found.AsText() ?? first.Text) == first.Text ? first : throw Lost();
        }
    }

    static TransferException Lost() => new(Failure.Interrupted, "the cluster has lost some writes in a failover");

    (int, RedisCommand) Call(int slot, Mark next, IEnumerable<Change> changes)
    {
        List<RedisArgument> arguments = [_marks[slot].Text, next.Text];
        var script = FreeingScript;
        foreach (var change in changes)
        {
            change.WriteTo(arguments);
            script = change.AddsNoValue ? script : Script;
        }

        return script.OnSlot(slot, [.. arguments]);
    }

    void Note(int slot, Mark mark, RespValue owes)
    {
        _marks[slot] = mark;
        _ = owes == RespValue.Integer(1) ? Owing.Add(slot) : Owing.Remove(slot);
    }
}
