namespace Slotwise.Tools.Load;

/// <summary>A key or hash field to which one writer of <c>slotwise load</c> writes increasing numbers.</summary>
abstract class LedgerCell(string key)
{
    public string Key => key;

    public int Slot { get; } = SlotHash.Of(key);

    /// <summary>Whether anything was ever acknowledged, so that there is something to check.</summary>
    public abstract bool IsWritten { get; }

    /// <summary>Builds the next write. Its outcome must be recorded before another is built.</summary>
    public abstract RedisCommand BuildWrite(TimeProvider time);

    /// <summary>Records that the last write was acknowledged. The server is null if unknown.</summary>
    public abstract void Acknowledge(DateTimeOffset at, RedisEndpoint? server);

    /// <summary>Records that the last write got no reply, so it may or may not have taken effect.</summary>
    public abstract void MarkUncertain();

    /// <summary>
    /// Reads back what was written, and classifies the result. If <paramref name="isFinal"/> is set, the result will be
    /// counted, so later checks do not report it again.
    /// </summary>
    public abstract Task<CellResult> CheckAsync(
        Func<RedisCommand, Task<RespValue>> queryAsync, TimeProvider time, bool isFinal);

    /// <summary>Enqueues an item and drops the oldest beyond the limit, to bound memory use.</summary>
    protected static void EnqueueBounded<T>(Queue<T> last, T one, int max)
    {
        last.Enqueue(one);
        if (last.Count > max)
        {
            last.Dequeue();
        }
    }
}

/// <summary>The result of reading a key or hash field back and comparing it with what was written.</summary>
/// <param name="Verdict">The worst of what was found.</param>
/// <param name="Count">The number of affected writes.</param>
/// <param name="Text">Describes the expected and the actual value. Empty if they match.</param>
readonly record struct CellResult(Verdict Verdict, int Count, string Text)
{
    public static readonly CellResult Fine = new(Verdict.Fine, 0, "");

    /// <summary>When and by which server the lost writes were acknowledged, if known, oldest first.</summary>
    public IReadOnlyList<Acknowledgement>? LostWrites { get; init; }
}
