using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Restores.Writing;

/// <summary>
/// Orders append-only files by their last bytes. They have no replication offset, but a master and its replica log the
/// same bytes.
/// </summary>
static class AofTail
{
    /// <summary>The bytes compared at an AOF's end: several commands, so that a heartbeat alone cannot match.</summary>
    const int Length = 1024;

    /// <summary>Whether AOF <c>ahead</c> has the last bytes of <c>behind</c> exactly once, followed by more.</summary>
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

    /// <summary>Counts how often the last bytes of one AOF occur in a chunk of another.</summary>
    /// <returns>The number of matches: 0, 1, or 2 for several.</returns>
    static int CountIn(ReadOnlySpan<byte> window, byte[] tail) =>
        window.IndexOf(tail) is >= 0 and var at ? window.LastIndexOf(tail) == at ? 1 : 2 : 0;

    /// <summary>Reads the parts of an AOF in order, and returns its last bytes (the tail).</summary>
    /// <param name="inspect">Receives the data in windows that overlap enough to find a tail that spans two.</param>
    static byte[] Scan(IEnumerable<RdbFile> parts, Action<ReadOnlySpan<byte>> inspect, CancellationToken token)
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
                inspect(held == Length ? filled[1..] : filled);
                held = Math.Min(Length, filled.Length);
                filled[^held..].CopyTo(window);
            }

            return held;
        }
    }
}
