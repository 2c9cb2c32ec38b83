namespace Slotwise.Reconcilers.State;

/// <summary>Measures a cluster's usage across reconciles. Slots are surveyed only when a rule needs that.</summary>
public sealed class UsageWatch(TimeProvider time)
{
    static readonly TimeSpan SamplesEvery = TimeSpan.FromSeconds(5);
    static readonly TimeSpan NamesSlotsEvery = TimeSpan.FromMinutes(15);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    UsageObservation _usage = new();
    SlotSurvey? _survey;
    DateTimeOffset _surveyedAt;
    int _surveyedShards;
    (string Processes, List<RedisInfo> Infos, long Evicted) _counters;
    Quantity? _fullVolume;

    /// <summary>Returns the requeue interval that the measurements need; null for the default.</summary>
    public static TimeSpan? FindInterval(ClusterView view) =>
        view.Spec is { Autoscaling: not null } or { Storage.MaxSize: not null }
            ? SamplesEvery * Math.Max(1, view.Members.Count / 50.0)
            : view.Spec.Rebalance.Measure == RebalanceMeasure.Slots ? null : SlotSurvey.ShortestRest / 2;

    /// <summary>Measures for about a second and treats that as sustained, as a CLI command has no history.</summary>
    internal async Task<UsageObservation> GlanceAsync(
        ClusterObservation seen, Func<Member, IRedisServer> ask, CancellationToken token)
    {
        var (survey, wantsLoad) = (new SlotSurvey(time, 3 * Second), WantsLoad(seen));
        if (FindMasters(seen) is { } masters && (wantsLoad || HoldMuch(masters)))
        {
            if (masters.TrueForAll(master => master.Server.CountsSlotLoad))
            {
                await survey.RunAsync(masters, ask, readings: 1, token);
                await Task.Delay(Second, time, token);
            }

            // Large keys are searched for only in the last survey, as an earlier search would be measured as load.
            survey.SearchesAlways = true;
            await survey.RunAsync(masters, ask, readings: 1, token);
        }

        var isSkewed = Skew.OfMemory(FindMasters(seen) ?? []) is { IsNotable: true };
        return new() { Figures = survey.Figures, SkewedSince = isSkewed ? DateTimeOffset.UnixEpoch : null };
    }

    internal async Task<UsageObservation> LookAsync(
        ClusterObservation seen, Func<Member, IRedisServer> ask, CancellationToken token)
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
        var isChanging = masters.Count != spec.Shards || seen.Objects.StatefulSets.Any(Operation.Annotation.IsOn);

        var isSkewed = !isChanging && Skew.IsNotableStill(
            _usage.SkewedSince is not null, part => Skew.OfMemory(masters, part));
        var wantsSizes = isChanging || spec.Autoscaling is not null || (isSkewed
            && (spec.Rebalance.Measure == RebalanceMeasure.Memory || seen.At - _surveyedAt > NamesSlotsEvery));
        if (!(seen.At < _survey?.RestsUntil) || (spec.Shards != _surveyedShards && AreFiguresOutdated(masters)))
        {
            _survey = WantsLoad(seen) || (wantsSizes && HoldMuch(masters)) ? _survey ?? new(time, Second) : null;
            if (_survey is not null && (_survey.Figures is null || !masters.Exists(one => one.Server.IsMovingSlots)))
            {
                await _survey.RunAsync(masters, ask, WantsLoad(seen) ? LoadRates.Readings : null, token);
                (_surveyedAt, _surveyedShards) = (seen.At, spec.Shards);
                _usage = _usage with
                {
                    LargeSlots = _survey.Figures?.Bytes.FindOversized(spec.Shards, Skew.LeastBytes) ?? [],
                };
            }
        }

        return _usage = _usage with
        {
            Figures = _survey?.Figures,
            SurveyFailure = _survey?.Failure,
            SkewedSince = isSkewed ? _usage.SkewedSince ?? seen.At : null,
            Samples = spec.Autoscaling is { } autoscaling ? AddSample(seen.At, masters, autoscaling, isChanging) : [],
        };
    }

    static bool WantsLoad(ClusterObservation seen) => seen.Cluster.Spec.Rebalance.Measure == RebalanceMeasure.Load;

    static bool HoldMuch(List<Member> masters) => masters.Exists(one => one.Server.Info.KeyMemory > Skew.LeastBytes);

    /// <summary>Returns the masters; null unless each slot has one owner, so no survey delays a failover.</summary>
    static List<Member>? FindMasters(ClusterObservation seen) =>
        Member.Of(seen.Pods).FindAll(member => member.Server is { IsMaster: true, Slots.IsEmpty: false }) is var masters
        && new SlotOwners(masters) is { Claimed.IsFull: true, Contested.IsEmpty: true }
            ? masters
            : null;

    /// <summary>
    /// Whether key memory has changed by over 10 % since the survey. Scaling is planned only once, so figures from
    /// before a bulk import would leave the new shards nearly empty.
    /// </summary>
    bool AreFiguresOutdated(List<Member> masters) =>
        _survey?.Figures?.Bytes.Total is { } before
        && Math.Abs(masters.Sum(master => master.Server.Info.KeyMemory) - before) > before / 10;

    IReadOnlyList<UsageSample> AddSample(
        DateTimeOffset now, List<Member> masters, RedisClusterAutoscaling autoscaling, bool isChanging)
    {
        var gap = _usage.Samples is [.., var last] ? now - last.At : TimeSpan.MaxValue;
        if (gap.Duration() < SamplesEvery - Second)
        {
            return _usage.Samples;
        }

        var (infos, before) = (masters.ConvertAll(master => master.Server.Info), _counters);
        _counters = (
            isChanging ? "" : string.Concat(infos.Select(info => info.RunId)),
            infos,
            infos.Sum(info => info.EvictedKeys));
        var isComparable = !isChanging && _counters.Processes == before.Processes && _usage.Samples.Count > 0;
        var seconds = isComparable
            ? infos.Zip(before.Infos, (info, earlier) => info.ProcessorSecondsSince(earlier)).Sum()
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

/// <summary>Holds the <see cref="UsageWatch"/> of every cluster.</summary>
public sealed class UsageWatches(TimeProvider time)
{
    readonly SortedDictionary<NamespacedName, UsageWatch> _watches = [];

    public UsageWatch Of(NamespacedName cluster)
    {
        lock (_watches)
        {
            return _watches[cluster] = _watches.GetValueOrDefault(cluster) ?? new(time);
        }
    }

    public void Forget(NamespacedName cluster)
    {
        lock (_watches)
        {
            _watches.Remove(cluster);
        }
    }
}
