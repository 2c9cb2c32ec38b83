using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>Finds the keys of commands. The source itself tells where they stand, also for its modules.</summary>
sealed class CommandKeys(Server source, CancellationToken token)
{
    readonly Dictionary<string, (long First, long Last, long Step)?> _places = new()
    {
        ["XGROUP"] = (2, 2, 1),
    };

    /// <returns>Null where a key was too long to be held, or there were too many.</returns>
    public byte[][]? Of(StreamCommand command)
    {
        if (!_places.TryGetValue(command.Name, out var places))
        {
            places = _places[command.Name] = AskPlaces(command.Name);
        }

        var keys = new List<byte[]?>();
        if (command.Name is "ZUNIONSTORE" or "ZINTERSTORE" or "ZDIFFSTORE")
        {
            keys.Add(command.Arguments[1]);
            places = (3, 2 + command.Number(2) ?? 0, 1);
        }

        if (places is not var (first, last, step))
        {
            return command.IsWhole ? AskKeys(command) : null;
        }

        last += last < 0 ? command.Count : 0;
        for (var at = first; first > 0 && at <= Math.Min(last, command.Arguments.Count - 1); at += Math.Max(1, step))
        {
            keys.Add(command.Arguments[(int)at]);
        }

        return last >= command.Arguments.Count || keys.Contains(null) ? null : [.. keys.OfType<byte[]>()];
    }

    (long, long, long)? AskPlaces(string name) =>
        source.Run(new("COMMAND", "INFO", name), token).Items is [{ Items: [_, _, var flags, _, _, _, ..] fields }]
        && !flags.Items.ToArray().Any(flag => flag.AsText() == "movablekeys")
        && fields[3].TryGetInteger(out var first)
        && fields[4].TryGetInteger(out var last)
        && fields[5].TryGetInteger(out var step)
            ? (first, last, step)
            : null;

    byte[][] AskKeys(StreamCommand command)
    {
        var question = new RedisCommand(["COMMAND", "GETKEYS", .. command.Arguments.OfType<byte[]>()]);
        var reply = source.Send([question], token)[0];
        return reply.ErrorCode == "ERR"
            ? []
            : [.. source.Check(question.Name, reply).Items.ToArray().Select(key => key.Bytes.ToArray())];
    }
}
