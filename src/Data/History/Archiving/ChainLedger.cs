using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

/// <summary>The chains of all shards, for all threads.</summary>
sealed class ChainLedger(IEnumerable<StreamChain> stored)
{
    /// <summary>So many whole rounds without its master end a chain.</summary>
    const int ForgottenAfter = 60;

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

    /// <summary>Begins the chains of new masters, and notes the slots of all.</summary>
    public void Observe(IEnumerable<ServerSample> samples)
    {
        lock (_lock)
        {
            foreach (var master in samples.Where(sample => sample.Leads && sample.HasBacklog))
            {
                var chain = Find(master.Stream)
                    ?? (master.Parent is var (parent, offset) ? Find(parent)?.Branch(master.Stream, offset) : null)
                    ?? (master.LeadsShard ? new StreamChain(master.Stream, master.Offset, master.Offset) : null);
                if (chain is not null)
                {
                    chain = chain.WithSlots(master.AllSlots, master.DropsSilently);
                    _chains[master.Stream] = master.Account is { } account ? chain.WithAccount(account) : chain;
                }
            }
        }
    }

    /// <summary>Forgets former masters and removed shards. A shard that is away may come back.</summary>
    public void Age(SampleRound round)
    {
        lock (_lock)
        {
            foreach (var stream in round.Unowned.IsEmpty ? _chains.Keys.ToList() : [])
            {
                var isLed = round.Masters.Any(master => master.Stream == stream && master.LeadsShard);
                _absences[stream] = isLed ? 0 : _absences.GetValueOrDefault(stream) + 1;
                if (_absences[stream] > ForgottenAfter)
                {
                    _chains.Remove(stream);
                    _absences.Remove(stream);
                }
            }
        }
    }

    /// <summary>A master without a backlog gets a new stream with its first fork.</summary>
    public void Begin(string stream, long offset, SlotSet slots)
    {
        lock (_lock)
        {
            _chains.TryAdd(stream, new StreamChain(stream, offset, offset) { Slots = slots });
        }
    }

    /// <summary>Notes that the bytes between two offsets have arrived. False if they do not join the chain.</summary>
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
}
