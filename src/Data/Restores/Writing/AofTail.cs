using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Restores.Writing;

/// <summary>An append-only file has no replication offset, but a master and its replica log the same bytes.</summary>
static class AofTail
{
    /// <summary>Several commands, so that a heartbeat alone is no evidence.</summary>
    const int Length = 1024;

    /// <summary>Whether one file has the other's last commands exactly once, and more after those.</summary>
    public static bool Continues(IReadOnlyList<RdbFile> ahead, IReadOnlyList<RdbFile> behind, CancellationToken token)
    {
        if (ahead is [] || Scan(behind.TakeLast(1), _ => { }, token) is not { Length: Length } tail)
        {
            return false;
        }

        var found = 0L;
        var ownTail = Scan(ahead, window => found += CountIn(window, tail), token);
        return found == 1 && !ownTail.AsSpan().SequenceEqual(tail);
    }

    /// <returns>0, 1, or 2 for several.</returns>
    static int CountIn(ReadOnlySpan<byte> window, byte[] tail) =>
        window.IndexOf(tail) is >= 0 and var at ? window.LastIndexOf(tail) == at ? 1 : 2 : 0;

    /// <param name="look">Gets windows that overlap by one byte less than a tail has.</param>
    /// <returns>The tail.</returns>
    static byte[] Scan(IEnumerable<RdbFile> parts, Action<ReadOnlySpan<byte>> look, CancellationToken token)
    {
        var window = new byte[64 << 10];
        var held = 0;
        foreach (var part in parts)
        {
            part.Read(ScanPart, null, token);
        }

        return window[..held];

        int ScanPart(Stream plain)
        {
            for (int count; (count = plain.Read(window.AsSpan(held))) > 0;)
            {
                var filled = window.AsSpan(0, held + count);
                look(held == Length ? filled[1..] : filled);
                held = Math.Min(Length, filled.Length);
                filled[^held..].CopyTo(window);
            }

            return held;
        }
    }
}
