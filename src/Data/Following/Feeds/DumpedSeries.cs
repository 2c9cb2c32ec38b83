using Slotwise.Data.Following.State;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Detects time series that may have lost their compaction rules by being copied with DUMP.</summary>
sealed class DumpedSeries(FollowBoard board, Server source, CancellationToken token)
{
    readonly List<byte[]> _ofModules = [];

    public void Add(DumpedKey key)
    {
        if (key.Value is { Type: RdbType.Module })
        {
            _ofModules.Add(key.Name);
        }
    }

    /// <summary>Checks the added keys and reports a hazard. Call this before the keys count as copied.</summary>
    public void Check()
    {
        if (CompactionRules.MayBeAmong(_ofModules, source, token))
        {
            board.RecordHazard(Hazard.CompactionRules);
        }

        _ofModules.Clear();
    }
}
