using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Decides which sampled seconds are restorable. A second may wait for its stream data, a base or a promotion. It is
/// dropped once a later second is restorable, or after a minute.
/// </summary>
/// <param name="earlier">The index at the start of the run.</param>
sealed class SecondLedger(HistoryIndex earlier, ChainLedger chains, Func<string, MultiKeyWrites?> multiKeyWritesOf)
{
    const int MaxWaitSeconds = 60;
    const int ProblemAfter = 3;

    const string WhyStale = " (Redis 7.0 may drop keys unseen around a forced slot move or a CONFIG RESETSTAT)";

    readonly List<WaitingRound> _waiting = [];
    readonly List<ArchivedSecond> _restorable = [];
    readonly List<MissedSecond> _missed = [];
    readonly List<SeenFlush> _flushes = [];
    readonly Lock _lock = new();

    /// <summary>
    /// The last restorable second in the sequence of segment files that this archiver continues. A second stored by
    /// another archiver is ignored, as that one may have read further in the streams.
    /// </summary>
    long? _newest = earlier.Newest?.Run == earlier.Last.Run ? earlier.Newest.Second : null;
    string? _lastCause;

    /// <summary>
    /// The newest restorable state of each slot, for restoring while a shard is down. Empty from a restore of the
    /// cluster until the next second at which all shards are restorable.
    /// </summary>
    IReadOnlyList<MixedPart> _parts = earlier.Parts;
    long _sawRestoreAt;

    /// <summary>Why no second has become restorable for a while, or null.</summary>
    public ArchiveProblem? Problem => _waiting.Count >= ProblemAfter && _waiting[^1].Why is { } why
        ? why with { Message = $"the last seconds are not archived, as {why.Message}" }
        : null;

    public void Add(SampleRound round)
    {
        if (round.HasPartialRestore)
        {
            RecordRestore(round.Second);
        }

        DropOldest(_waiting.Count(one => round.Second - one.Round.Second > MaxWaitSeconds));
        foreach (var (index, one) in _waiting.Index().Where(one => one.Item.Cuts is null).ToList())
        {
            _waiting[index] = Evaluate(one.Round.WithPromoted(round.Samples));
        }

        var isTaken = round.Second < earlier.KeptFrom || earlier.IsRestorable(round.Second);
        _waiting.Add(Evaluate(isTaken ? round with { Veto = "the clock went back" } : round));
    }

    /// <summary>Marks the sampled seconds whose data is now archived as restorable.</summary>
    /// <returns>Whether no second is left waiting.</returns>
    public bool Settle()
    {
        foreach (var one in _waiting.FindAll(one => one.Cuts is not null))
        {
            if (TryMakeRestorable(one))
            {
                DropOldest(_waiting.IndexOf(one));
                _waiting.Remove(one);
                _lastCause = null;
            }
        }

        return _waiting is [];
    }

    public void RecordMissed(long second, string cause) => _missed.Add(new MissedSecond(second, cause));

    /// <summary>
    /// Records a FLUSHALL or FLUSHDB with the last restorable second before it. This is called before the command
    /// counts as archived, so no restorable second includes it yet.
    /// </summary>
    public void RecordFlush(long second)
    {
        lock (_lock)
        {
            if (_flushes is [] || _flushes[^1].At != second)
            {
                _flushes.Add(new SeenFlush(second, _newest));
            }
        }
    }

    /// <summary>
    /// Records a restore of the cluster. It discards the newest per-slot states, so that no restore point combines
    /// slots from before and after the restore.
    /// </summary>
    public void RecordRestore(long second)
    {
        lock (_lock)
        {
            _sawRestoreAt = second;
            _parts = [];
        }
    }

    public SegmentMetadata TakeMetadata()
    {
        var newer = ListCertainParts();
        lock (_lock)
        {
            _parts = newer.Aggregate(_parts, MixedMoment.Advance);
            var metadata = new SegmentMetadata([.. _restorable], [.. _missed], [.. _flushes], chains.All)
            {
                Parts = _restorable is [.., var last] && _parts.SequenceEqual(MixedMoment.Split(last)) ? null : _parts,
            };
            _restorable.Clear();
            _missed.Clear();
            _flushes.Clear();
            return metadata;
        }
    }

    /// <summary>
    /// Returns each shard's newest restorable state among the seconds that are not yet restorable for all shards.
    /// </summary>
    List<MixedPart> ListCertainParts()
    {
        var parts =
            from one in Enumerable.Reverse(_waiting)
            from cut in one.Round.ListCertainCuts()
            let chain = chains.Find(cut.Stream)
            where chain?.End >= cut.Offset && !IsStale(cut, chain)
            let recipe = chain.FindRecipe(cut, one.Round.Second)
            where recipe is not null
            select new MixedPart(one.Round.Second, recipe);
        return [.. parts.DistinctBy(part => part.Shard.Cut.Stream)];
    }

    WaitingRound Evaluate(SampleRound round)
    {
        if (round.FindFlaw() is { } flaw)
        {
            return new WaitingRound(round, cuts: null) { Why = new($"{Failure.ClusterIncomplete}", flaw) };
        }

        var cuts = round.ListCuts();
        return new WaitingRound(round, cuts) { StaleCuts = cuts.FindAll(cut => IsStale(cut, chains.Find(cut.Stream))) };
    }

    static bool IsStale(ShardCut cut, StreamChain? chain) => chain?.Stale.Overlaps(cut.AllSlots()) == true;

    /// <summary>
    /// Whether restoring this second could contain part of a transaction. If both masters of a migrating slot have a
    /// key, it is taken from the exporting one, so it lacks any transaction that the importing one ran after the
    /// exporting one was sampled.
    /// </summary>
    bool MaySplitTransaction(ShardCut cut, ServerSample target) => !cut.Arriving.IsEmpty
        && (target.OffsetBeforeRound is not { } before
            || multiKeyWritesOf(cut.Stream)?.HasNone(cut.Arriving, before, cut.Offset) != true);

    bool TryMakeRestorable(WaitingRound one)
    {
        var recipes = new List<ShardRecipe>();
        foreach (var cut in one.Cuts!)
        {
            var master = one.Round.MasterOf(cut);
            var chain = chains.Find(cut.Stream);
            var isStale = one.StaleCuts.Contains(cut) && IsStale(cut, chain);
            var found = isStale ? null : chain?.FindRecipe(cut, one.Round.Second);
            if (found is null || chain!.End < cut.Offset)
            {
                one.Why = found is null
                    ? new("NeedsBase", $"the shard of {master} needed a new base{(isStale ? WhyStale : "")}")
                    : new($"{Failure.Interrupted}", $"the stream of {master} had not arrived");
                return false;
            }

            if (MaySplitTransaction(cut, master))
            {
                one.Why = new($"{Failure.ClusterIncomplete}", "a transaction may have met keys that were moving");
                return false;
            }

            recipes.Add(found);
        }

        lock (_lock)
        {
            _restorable.Add(new ArchivedSecond(one.Round.Second, earlier.Run, recipes) { Writes = one.Round.Writes });
            _newest = one.Round.Second;
            _parts = _newest > _sawRestoreAt ? MixedMoment.Split(_restorable[^1]) : [];
            return true;
        }
    }

    void DropOldest(int count)
    {
        foreach (var one in _waiting.Take(count))
        {
            if (one.Why!.Message != _lastCause)
            {
                _lastCause = one.Why.Message;
                RecordMissed(one.Round.Second, _lastCause);
            }
        }

        _waiting.RemoveRange(0, count);
    }

    /// <summary>A sampled second that is not restorable yet, because it waits for data to be archived.</summary>
    /// <param name="cuts">The masters' positions, or null while the samples are incomplete or inconsistent.</param>
    sealed class WaitingRound(SampleRound round, List<ShardCut>? cuts)
    {
        public SampleRound Round => round;

        public List<ShardCut>? Cuts => cuts;

        /// <summary>
        /// The shards that, when sampled, had a slot with possible key changes that their stream does not show. A slot
        /// that gets such changes afterwards does not affect this second.
        /// </summary>
        public List<ShardCut> StaleCuts { get; init; } = [];

        public ArchiveProblem? Why { get; set; }
    }
}
