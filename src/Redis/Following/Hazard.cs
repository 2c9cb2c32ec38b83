using System.Security.Cryptography;

namespace Slotwise.Redis;

/// <summary>
/// A finding that would lose writes or leave the application unable to write. It blocks the switchover until the user
/// accepts it by its ID.
/// </summary>
/// <param name="Kind">The prefix of the ID.</param>
/// <param name="Text">The finding and its fix. It appears in the status, so it must not name keys.</param>
public sealed record Hazard(string Kind, string Text)
{
    public const string Annotation = "slotwise.dev/accept-findings";

    public static Hazard Writers { get; } = new("writers", "writes still arrive at the source: stop its writers");

    public static Hazard SharedSource { get; } = new(
        "shared-source",
        "making the source read-only would also stop the applications whose keys stay behind: stop the writers of the "
        + "chosen keys, and promote with --writers-stopped (WritersStopped in Git), which leaves the source writable");

    public static Hazard CompactionRules { get; } = new(
        "compaction-rules",
        "time series were copied by DUMP, which drops compaction rules: run TS.CREATERULE after the switchover");

    public static Hazard VectorChanges { get; } = new(
        "vector-changes",
        "clients send VADD, which Redis does not replicate for an element that exists: if clients have changed "
        + "vectors in that way, add those vectors again after the switchover");

    public static Hazard LateReopening { get; } = new(
        "late-opening",
        "an interrupted attempt may still make the source writable, as the source refuses CLIENT: close the "
        + "connections of spec.follow.user there with CLIENT KILL");

    public DateTimeOffset SeenAt { get; init; }

    public static Hazard CrossSlot(string kind, string what) => new(
        $"across-slots-{kind.ToLowerInvariant()}",
        $"clients send {what} across slots, which a cluster refuses: give those keys a common {{hash tag}}");

    public static string HowToAccept(IEnumerable<Hazard> hazards, string run)
    {
        var ids = string.Join(',', hazards.Select(hazard => hazard.IdIn(run)));
        return $"to switch over even so, add --accept {ids} to slotwise promote, or add that to the annotation "
            + Annotation;
    }

    /// <summary>
    /// Returns the ID by which the user accepts this finding. It differs for each period of following (<c>run</c>), so
    /// an acceptance left in Git does not apply to a later migration.
    /// </summary>
    public string IdIn(string run) =>
        $"{Kind}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(run)), 0, 3)}";

    public bool IsAccepted(string run, string? accepted) =>
        accepted?.Split(',', StringSplitOptions.TrimEntries).Contains(IdIn(run)) == true;
}
