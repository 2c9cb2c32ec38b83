using Slotwise.Data.Following.State;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Detects time series that may have lost their compaction rules by being copied with DUMP.</summary>
sealed class TimeSeriesCheck(FollowerStatus status, Server source, CancellationToken token)
{
    readonly List<byte[]> _moduleKeys = [];

    public void Add(DumpedKey key)
    {
        if (key.Value is { Type: RdbType.Module })
        {
            _moduleKeys.Add(key.Name);
        }
    }

    /// <summary>
    /// Adds a hazard to the follower's report if the module keys copied since the last call may be time series that
    /// lost their compaction rules. Call this before the keys count as copied.
    /// </summary>
    public void Check()
    {
        if (CompactionRules.MayExistFor(_moduleKeys, source, token))
        {
            status.RecordHazard(Hazard.CompactionRules);
        }

        _moduleKeys.Clear();
    }
}
