using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

/// <summary>Tracks the archived part of each shard's replication stream. Thread-safe.</summary>
sealed class ChainLedger(IEnumerable<StreamChain> stored)
{
    /// <summary>
    /// A master's stream is no longer tracked after this many samples in which other masters own all slots.
    /// </summary>
    const int ForgottenAfter = 60;

    /// <summary>
    /// A CONFIG RESETSTAT hides slot commands, so it forces a new RDB snapshot, but at most once in this many seconds.
    /// With scheduled resets, each snapshot would otherwise wait for the fork backoff and cause a gap in the history.
    /// </summary>
    const int ResetCountsAfter = 3600;

    readonly Dictionary<string, StreamChain> _chains = stored.ToDictionary(chain => chain.Stream);
    readonly Dictionary<string, int> _absences = [];
    readonly Lock _lock = new();

    public IReadOnlyList<StreamChain> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _chains.Values];
            }
        }
    }

    public StreamChain? Find(string stream)
    {
        lock (_lock)
        {
            return _chains.GetValueOrDefault(stream);
        }
    }

    /// <summary>Starts tracking the replication streams of new masters, and records the slots of all masters.</summary>
    public void Observe(IReadOnlyList<ServerSample> samples)
    {
        lock (_lock)
        {
            var activities = new List<(string Stream, long At, SlotActivity Activity)>();
            foreach (var master in samples.Where(sample => sample.IsActiveMaster && sample.HasBacklog))
            {
                if ((Find(master.Stream) ?? MakeChain(master)) is { } chain)
                {
                    activities.Add((master.Stream, master.Second, RecordSlots(chain, master, samples)));
                }
            }

            // A forced slot move can look like an ordinary migration on one of its two masters. So if one master looks
            // suspicious, distrust the archived streams of all that ran slot commands.
            if (activities.Exists(IsSuspicious))
            {
                foreach (var (stream, at, _) in activities.Where(one => one.Activity != SlotActivity.None))
                {
                    _chains[stream] = _chains[stream].WithStale(SlotSet.Full, at) with { UnexplainedAt = at };
                }
            }
        }
    }

    /// <summary>
    /// Stops tracking the streams of former masters and removed shards, but not while a shard is down, as it may
    /// return.
    /// </summary>
    public void DropAbsent(SampleRound round)
    {
        lock (_lock)
        {
            foreach (var stream in round.Unowned.IsEmpty ? _chains.Keys.ToList() : [])
            {
                var isLed = round.Masters.Any(master => master.Stream == stream && master.IsShardMaster);
                _absences[stream] = isLed ? 0 : _absences.GetValueOrDefault(stream) + 1;
                if (_absences[stream] > ForgottenAfter)
                {
                    _chains.Remove(stream);
                    _absences.Remove(stream);
                }
            }
        }
    }

    /// <summary>
    /// Starts tracking the stream of a master that had no backlog, and so got its replication ID at its first fork.
    /// </summary>
    public void Begin(string stream, long offset, ServerSample master)
    {
        lock (_lock)
        {
            var chain = new StreamChain(stream, offset, offset).WithSettings(master.Settings, offset);
            _chains.TryAdd(stream, chain with { Slots = master.AllSlots, SlotAccount = master.Account });
        }
    }

    /// <summary>Extends the archived part of a replication stream; false if the bytes would leave a gap.</summary>
    public bool TryExtend(string stream, long from, long to)
    {
        lock (_lock)
        {
            if (Find(stream) is not { } chain || from > chain.End)
            {
                return false;
            }

            _chains[stream] = to > chain.End ? chain with { End = to } : chain;
            return true;
        }
    }

    public void Change(Func<StreamChain, StreamChain> change)
    {
        lock (_lock)
        {
            foreach (var chain in All)
            {
                _chains[chain.Stream] = change(chain);
            }
        }
    }

    bool IsSuspicious((string Stream, long At, SlotActivity Activity) seen) => seen.Activity == SlotActivity.Reset
        ? seen.At - _chains[seen.Stream].UnexplainedAt is null or >= ResetCountsAfter
        : seen.Activity == SlotActivity.Unexplained;

    StreamChain? MakeChain(ServerSample master)
    {
        if (master.Parent is var (parent, offset) && Find(parent)?.Branch(master.Stream, offset) is { } branch)
        {
            var mayDiffer = branch.Doubt?.MayDiffer(master.Node.Id, master.Info) == true;
            return mayDiffer ? branch.WithStale(SlotSet.Full, master.Second) : branch;
        }

        return master.IsShardMaster ? new StreamChain(master.Stream, master.Offset, master.Offset) : null;
    }

    SlotActivity RecordSlots(StreamChain chain, ServerSample master, IReadOnlyList<ServerSample> samples)
    {
        var before = chain.SlotAccount;
        var replicas = samples.Where(one => one.Info.IsReplica && one.Stream == master.Stream);
        var account = master.Account?.WithReplicas([.. replicas.Select(replica => replica.Commands)], before);
        chain = chain.WithSlots(master.AllSlots, master.MayDropKeysSilently, master.Second)
            .WithSettings(master.Settings, master.Offset);
        _chains[master.Stream] = chain with { SlotAccount = master.MayDropKeysSilently ? account ?? before : null };
        var leaders = samples.Where(one => one.IsActiveMaster).Select(one => $"{one.Node.Id}");
        return account is null || before is null ? SlotActivity.None
            : before.Owned.Overlaps(master.Importing) ? SlotActivity.Unexplained
            : account.CompareWith(before, leaders);
    }
}
