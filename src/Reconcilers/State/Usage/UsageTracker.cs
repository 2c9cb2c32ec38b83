namespace Slotwise.Reconcilers.State;

/// <summary>Measures a cluster's usage across reconciles. Slots are surveyed only when a rule needs that.</summary>
public sealed class UsageTracker(TimeProvider time)
{
    static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);
    static readonly TimeSpan SkewSurveyInterval = TimeSpan.FromMinutes(15);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    UsageObservation _usage = new();
    SlotSurvey? _survey;
    LargeKeyTracker? _largeKeys;
    DateTimeOffset _surveyedAt;
    int _surveyedShards;
    (string RunIds, List<RedisInfo> Infos, long Evicted) _counters;
    Quantity? _fullVolume;

    /// <summary>
    /// Returns the requeue interval for sampling usage, if autoscaling, volume growth or rebalancing needs that; else
    /// null.
    /// </summary>
    public static TimeSpan? FindInterval(ClusterView view) =>
        view.Spec is { Autoscaling: not null } or { Storage.MaxSize: not null }
            ? SampleInterval * Math.Max(1, view.Members.Count / 50.0)
            : view.Spec.Rebalance.Measure == RebalanceMeasure.Slots ? null : SlotSurvey.MinPause / 2;

    /// <summary>Measures for about a second and treats that as sustained, as a CLI command has no history.</summary>
    internal async Task<UsageObservation> MeasureOnceAsync(
        ClusterObservation seen, Func<Member, IRedisServer> connect, CancellationToken token)
    {
        var (survey, wantsLoad) = (new SlotSurvey(time, 3 * Second), WantsLoad(seen));
        if (FindMasters(seen) is { } masters && (wantsLoad || HaveEnoughData(masters)))
        {
            if (masters.TrueForAll(master => master.Server.CountsSlotLoad))
            {
                await survey.RunAsync(masters, connect, readings: 1, token);
                await Task.Delay(Second, time, token);
            }

            // Search for large keys only in the last measurement, as an earlier search would show up as CPU load.
            survey.AlwaysSearches = true;
            await survey.RunAsync(masters, connect, readings: 1, token);
        }

        var isSkewed = Skew.OfMemory(FindMasters(seen) ?? []) is { IsNotable: true };
        return new()
        {
            Metrics = survey.Metrics,
            SkewedSince = isSkewed ? DateTimeOffset.UnixEpoch : null,
            LargeKeys = await TrackLargeKeysAsync(seen, FindMasters(seen) ?? [], survey.Metrics, connect, token),
        };
    }

    internal async Task<UsageObservation> UpdateAsync(
        ClusterObservation seen, Func<Member, IRedisServer> connect, CancellationToken token)
    {
        var full = VolumeReport.FindLargestFull(seen);
        var since = full is null ? null : full == _fullVolume ? _usage.VolumesFullSince : seen.At;
        _usage = _usage with { VolumesFullSince = since };
        _fullVolume = full;
        if (FindMasters(seen) is not { } masters)
        {
            return _usage;
        }

        var spec = seen.Cluster.Spec;
        var isChanging = IsChanging(seen, masters);

        var isSkewed = !isChanging && Skew.IsStillNotable(
            _usage.SkewedSince is not null, factor => Skew.OfMemory(masters, factor));
        var wantsSizes = isChanging || spec.Autoscaling is not null || (isSkewed
            && (spec.Rebalance.Measure == RebalanceMeasure.Memory || seen.At - _surveyedAt > SkewSurveyInterval));
        if (!(seen.At < _survey?.PausedUntil) || (spec.Shards != _surveyedShards && AreMetricsOutdated(masters)))
        {
            _survey = WantsLoad(seen) || (wantsSizes && HaveEnoughData(masters)) ? _survey ?? new(time, Second) : null;
            if (_survey is not null && (_survey.Metrics is null || !masters.Exists(one => one.Server.IsMovingSlots)))
            {
                await _survey.RunAsync(masters, connect, WantsLoad(seen) ? LoadRates.Readings : null, token);
                (_surveyedAt, _surveyedShards) = (seen.At, spec.Shards);
                _usage = _usage with
                {
                    LargeSlots = _survey.Metrics?.Bytes.FindOversized(spec.Shards, Skew.MinBytes) ?? [],
                };
            }
        }

        return _usage = _usage with
        {
            Metrics = _survey?.Metrics,
            SurveyFailure = _survey?.Failure,
            LargeKeys = await TrackLargeKeysAsync(seen, masters, _survey?.Metrics, connect, token),
            SkewedSince = isSkewed ? _usage.SkewedSince ?? seen.At : null,
            Samples = spec.Autoscaling is { } autoscaling ? AddSample(seen.At, masters, autoscaling, isChanging) : [],
        };
    }

    async Task<LargeKeys> TrackLargeKeysAsync(
        ClusterObservation seen,
        List<Member> masters,
        SlotMetrics? metrics,
        Func<Member, IRedisServer> connect,
        CancellationToken token)
    {
        _largeKeys = IsChanging(seen, masters) ? _largeKeys ?? new(time) : null;
        await (_largeKeys?.MeasureAsync(masters, metrics, connect, token) ?? Task.CompletedTask);
        return _largeKeys?.Snapshot() ?? LargeKeys.None;
    }

    static bool IsChanging(ClusterObservation seen, List<Member> masters) =>
        masters.Count != seen.Cluster.Spec.Shards || seen.Objects.StatefulSets.Any(SlotOperation.Annotation.IsOn);

    static bool WantsLoad(ClusterObservation seen) => seen.Cluster.Spec.Rebalance.Measure == RebalanceMeasure.Load;

    static bool HaveEnoughData(List<Member> masters) =>
        masters.Exists(one => one.Server.Info.KeyMemory > Skew.MinBytes);

    /// <summary>
    /// Returns the masters to measure; null unless each slot has one owner, so no failover is delayed.
    /// </summary>
    static List<Member>? FindMasters(ClusterObservation seen) =>
        Member.Of(seen.Pods).FindAll(member => member.Server is { IsMaster: true, Slots.IsEmpty: false }) is var masters
        && new SlotOwners(masters) is { Claimed.IsFull: true, Contested.IsEmpty: true }
            ? masters
            : null;

    /// <summary>
    /// Whether the memory used by keys has changed by over 10 % since the slots' sizes were measured. Scaling is
    /// planned only once, so sizes from before a bulk import would leave the new shards nearly empty.
    /// </summary>
    bool AreMetricsOutdated(List<Member> masters) =>
        _survey?.Metrics?.Bytes.Total is { } before
        && Math.Abs(masters.Sum(master => master.Server.Info.KeyMemory) - before) > before / 10;

    IReadOnlyList<UsageSample> AddSample(
        DateTimeOffset now, List<Member> masters, RedisClusterAutoscaling autoscaling, bool isChanging)
    {
        var gap = _usage.Samples is [.., var last] ? now - last.At : TimeSpan.MaxValue;
        if (gap.Duration() < SampleInterval - Second)
        {
            return _usage.Samples;
        }

        var (infos, before) = (masters.ConvertAll(master => master.Server.Info), _counters);
        _counters = (
            isChanging ? "" : string.Concat(infos.Select(info => info.RunId)),
            infos,
            infos.Sum(info => info.EvictedKeys));
        var isComparable = !isChanging && _counters.RunIds == before.RunIds && _usage.Samples.Count > 0;
        var seconds = isComparable
            ? infos.Zip(before.Infos, (info, earlier) => info.CpuSecondsSince(earlier)).Sum()
            : (double?)null;
        var sample = new UsageSample(
            now,
            infos.Sum(info => info.KeyMemory),
            seconds / gap.TotalSeconds,
            _counters.Evicted != before.Evicted);
        var oldest = now - TimeSpan.FromSeconds(autoscaling.ShrinkAfterSeconds) - TimeSpan.FromMinutes(5);
        return [.. _usage.Samples.Where(one => one.At > oldest && one.At < now), sample];
    }
}

/// <summary>Holds the <see cref="UsageTracker"/> of every cluster.</summary>
public sealed class UsageTrackers(TimeProvider time)
{
    readonly SortedDictionary<NamespacedName, UsageTracker> _trackers = [];

    public UsageTracker Of(NamespacedName cluster)
    {
        lock (_trackers)
        {
            return _trackers[cluster] = _trackers.GetValueOrDefault(cluster) ?? new(time);
        }
    }

    public void Forget(NamespacedName cluster)
    {
        lock (_trackers)
        {
            _trackers.Remove(cluster);
        }
    }
}
