namespace Slotwise.Tools.Load;

/// <summary>A key or hash field to which one writer of <c>slotwise load</c> writes increasing numbers.</summary>
abstract class LedgerCell(string key)
{
    public string Key => key;

    public int Slot { get; } = SlotHash.Of(key);

    /// <summary>Whether any write to this test key was acknowledged, so that there is a value to verify.</summary>
    public abstract bool IsWritten { get; }

    /// <summary>Builds the next write to this test key. Its outcome must be recorded before another is built.</summary>
    public abstract RedisCommand BuildWrite(TimeProvider time);

    /// <summary>Records when and by which server (null if unknown) a test key's last write was acknowledged.</summary>
    public abstract void Acknowledge(DateTimeOffset at, RedisEndpoint? server);

    /// <summary>Records that this test key's last write got no reply, so it may or may not have taken effect.</summary>
    public abstract void MarkUncertain();

    /// <summary>
    /// Reads this test key back, and classifies its value as fine, lost, wrong or late. With <paramref name="isFinal"/>
    /// the caller counts the result, so later checks do not report the same problem again.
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
