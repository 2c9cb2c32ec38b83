namespace Slotwise.Data.Restores.Writing;

/// <summary>The counts and warnings of a finished import of RDB files.</summary>
/// <param name="Written">The keys that the import has written, in all its attempts.</param>
/// <param name="Kept">Keys skipped as already present: the cluster's own, or from an earlier file.</param>
/// <remarks>
/// One attempt cannot tell the cluster's own keys from those of an interrupted attempt, and counts both as kept.
/// Whoever repeats an attempt corrects that with the methods here.
/// </remarks>
public sealed record ImportResult(
    long Written, long Kept, long Expired, int Functions, long Bytes, IReadOnlyList<string> Warnings)
{
    /// <summary>The number of unexpired keys that are in other databases or match no pattern.</summary>
    public long LeftBehind { get; init; }

    /// <summary>
    /// Corrects the counts for a cluster that had none of the chosen keys and admits no client. Only a key that is in
    /// several files can have been kept there.
    /// </summary>
    /// <param name="present">The number of chosen keys that the cluster has now.</param>
    internal ImportResult WithoutOwnKeys(CheckedFiles files, long present) =>
        WithKeptAtMost(files.AreDisjoint ? 0 : files.Keys - present);

    /// <summary>Corrects the counts of a repeated attempt while clients keep writing, and says so.</summary>
    /// <param name="kept">How many of the keys the cluster had before the first attempt.</param>
    /// <param name="basis">Where that number is from.</param>
    internal ImportResult WithEstimate(long kept, string basis) => Kept == 0 ? this : WithKeptAtMost(kept) with
    {
        Warnings = [$"it was interrupted and has resumed, so these counts are based on {basis}", .. Warnings],
    };

    ImportResult WithKeptAtMost(long limit)
    {
        var kept = Math.Clamp(limit, 0, Kept);
        return this with { Written = Written + Kept - kept, Kept = kept };
    }
}
