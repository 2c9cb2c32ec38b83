namespace Slotwise.Data.Restores.Writing;

/// <summary>Decides which of the user's files to import, based on their origins and their keys.</summary>
sealed class FileSelection(ImportTarget target, CancellationToken token)
{
    public List<string> Warnings { get; } = [];

    /// <summary>Warnings about missing shards and keys. They come first, as a Job's report may be truncated.</summary>
    public List<string> GapWarnings { get; } = [];

    /// <summary>
    /// Chooses which RDB files to import. Of the dumps of a master and its replicas, only the newest is kept, because
    /// the others would bring deleted keys back. Files without common keys are all kept: they may be parts of one dump,
    /// or contain only its functions.
    /// </summary>
    public FileSurvey[] Choose(FileSurvey[] surveys)
    {
        Warnings.AddRange(surveys.SelectMany(survey => survey.File.Provenance.Warnings));
        var chosen = new List<FileSurvey>();
        foreach (var survey in surveys.OrderByDescending(one => one.File.Provenance.Origin.Offset))
        {
            AddUnlessOlder(survey, chosen);
        }

        WarnOfSlots(chosen);
        foreach (var (index, later) in chosen.Index())
        {
            if (chosen.Take(index).MaxBy(one => later.Sketch.ShareIn(one.Sketch)) is { } earlier)
            {
                CountSharedKeysOnce(earlier, later);
            }
        }

        return [.. surveys.Intersect(chosen)];
    }

    /// <summary>
    /// If two files to import have keys in common, reduces the memory estimate of the one with smaller values, so that
    /// those keys count only once.
    /// </summary>
    static void CountSharedKeysOnce(FileSurvey one, FileSurvey other)
    {
        if (one.Sketch.Overlaps(other.Sketch))
        {
            var (lighter, heavier) = WeightOf(one) < WeightOf(other) ? (one, other) : (other, one);
            var own = 1 - lighter.Sketch.ShareIn(heavier.Sketch);
            foreach (var (slot, bytes) in lighter.Memory.ToList())
            {
                lighter.Memory[slot] = (long)(bytes * own);
            }
        }

        static double WeightOf(FileSurvey survey) => (double)survey.Memory.Values.Sum() / Math.Max(1, survey.Keys);
    }

    void AddUnlessOlder(FileSurvey survey, List<FileSurvey> chosen)
    {
        foreach (var overlapping in chosen.FindAll(one => one.Sketch.Overlaps(survey.Sketch)))
        {
            if (new DuplicateFiles(overlapping, survey, target, token).PickNewer() is var (newer, older, why))
            {
                Warnings.Add($"{older.Name} was left out, as {newer.Name} {why}");
                if (older == survey)
                {
                    return;
                }

                chosen.Remove(older);
            }
        }

        if (chosen.Find(one => new DuplicateFiles(one, survey, target, token).HaveSameMaster) is { } other
            && survey.Keys + other.Keys > 0)
        {
            var (withKeys, lacking) = survey.Keys > 0 ? (survey, other) : (other, survey);
            Warnings.Add($"{withKeys.Name} has keys that {lacking.Name} of the same master lacks: both were used");
        }

        chosen.Add(survey);
    }

    void WarnOfSlots(List<FileSurvey> chosen)
    {
        GapWarnings.AddRange(
            from survey in chosen
            where survey.ForeignKeys > 0
            select $"{Plural.WithSeparators(survey.ForeignKeys, "key")} of {survey.Name} stayed behind, as "
                + "nodes.conf gives their slots to other shards: name that file alone to take them");
        var shards = chosen.ConvertAll(survey => survey.File.Provenance.Shard);
        if (!shards.Contains(null)
            && SlotSet.UnionOf(shards.Select(shard => shard!.ForeignSlots))
                .Except(SlotSet.UnionOf(shards.Select(shard => shard!.Slots))) is { IsEmpty: false } missing)
        {
            GapWarnings.Insert(
                0,
                $"nodes.conf names other shards with {Plural.WithSeparators(missing.Count, "slot")}, whose files "
                + "are not among these");
        }
    }
}
