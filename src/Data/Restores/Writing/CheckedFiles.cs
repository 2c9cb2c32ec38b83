using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>The files of an import, after each was read and validated.</summary>
sealed record CheckedFiles(ImportTarget Target, FileSurvey[] Surveys, bool FillNewCluster)
{
    /// <summary>Warnings from choosing the files, such as that one was skipped as an older copy of another.</summary>
    public IReadOnlyList<string> SelectionWarnings { get; init; } = [];

    /// <summary>Warnings that the files lack some shards or keys of the cluster that wrote them.</summary>
    public IReadOnlyList<string> GapWarnings { get; init; } = [];

    public long Keys => Surveys.Sum(survey => survey.Keys);

    public long Bytes => Surveys.Sum(survey => survey.File.Stored.Size);

    /// <summary>Whether the files are known to share no slot, and so no key.</summary>
    public bool AreDisjoint
    {
        get
        {
            var slots = new HashSet<int>();
            return Surveys.All(survey => !survey.NeedsLoader && survey.Memory.Keys.All(slots.Add));
        }
    }

    /// <summary>A checksum over all files of an import, so that a resumed restore can detect a change.</summary>
    public ulong Checksum =>
        Surveys.Aggregate(0UL, (all, one) => (all * 31) + (one.File.Provenance.Checksum ?? one.Checksum));

    public static string DescribeModuleData(string module) =>
        $"what module {module} keeps outside of keys, such as indexes, is not restored: create it again";

    public long MemoryOf(SlotSet slots) => Surveys.Sum(survey => slots.Sum(survey.Memory.GetValueOrDefault));

    public bool HaveKeysIn(SlotSet slots) => Surveys.Any(survey => survey.Memory.Keys.Any(slots.Contains));

    /// <summary>Lists the ways in which the cluster may differ from the servers that wrote the files.</summary>
    public IEnumerable<string> ListWarnings(bool replaces) =>
    [
        .. from later in Surveys
           let earlier = Surveys.TakeWhile(one => one != later).FirstOrDefault(one => one.Sketch.Overlaps(later.Sketch))
           where earlier is not null
           select $"{earlier.File.Stored.Name} and {later.File.Stored.Name} share keys, and the "
               + $"{(replaces ? "second" : "first")} has won: if both are of one server, deleted keys may be back",
        .. Surveys.SelectMany(survey => survey.ModuleData).Distinct().Select(DescribeModuleData),
        .. from survey in Surveys
           where survey.LosesCompactionRules
           select $"the compaction rules in {survey.File.Stored.Name} are not restored: run TS.CREATERULE again",
        .. Surveys.Where(survey => survey.LosesBlessMarks).Take(1).Select(_ => BlessMarks.NotKept),
        .. SelectionWarnings,
    ];
}
