using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Containers;

namespace Slotwise.Simulation.Operators;

/// <summary>The operator's questions to addresses outside, at the pace of the real ones.</summary>
sealed class SimulatedRouteChecks(Gateways gateways, TimeProvider time) : IRouteChecks
{
    static readonly TimeSpan WorksWithin = TimeSpan.FromSeconds(30);

    readonly SortedDictionary<NamespacedName, List<Followed>> _clusters = [];

    public Action<NamespacedName>? Changed { get; set; }

    public IReadOnlyList<RouteCheck> Track(NamespacedName cluster, IReadOnlyList<RouteProbe> probes)
    {
        var before = _clusters.GetValueOrDefault(cluster) ?? [];
        _clusters[cluster] = [.. probes.Distinct().Select(question => before.Find(known => known.Latest.Probe == question) ?? new(new(question, RouteResult.NotProbedYet)))];
        foreach (var followed in _clusters[cluster].Except(before))
        {
            _ = RepeatAsync(cluster, followed);
        }

        return _clusters[cluster].ConvertAll(followed => followed.Latest);
    }

    async Task RepeatAsync(NamespacedName cluster, Followed followed)
    {
        long? wrongSince = null;
        await Task.Delay(TimeSpan.FromMilliseconds(10), time);
        while (_clusters[cluster].Contains(followed))
        {
            var question = followed.Latest.Probe;
            var check = gateways.Ask(question.Address) is not { } answer ? new(question, RouteResult.NoReply)
                : answer.StartsWith(question.Expected, StringComparison.Ordinal) ? new(question, RouteResult.Confirmed)
                : new RouteCheck(question, RouteResult.UnexpectedReply, answer);
            wrongSince = check.Result == RouteResult.Confirmed ? null : wrongSince ?? time.GetTimestamp();
            check = check with { IsPersistent = wrongSince is { } since && time.GetElapsedTime(since) >= WorksWithin };
            if (check != followed.Latest)
            {
                followed.Latest = check;
                Changed?.Invoke(cluster);
            }

            await Task.Delay(TimeSpan.FromSeconds(wrongSince is null ? 30 : check.IsPersistent ? 10 : 0.5), time);
        }
    }

    sealed class Followed(RouteCheck first)
    {
        public RouteCheck Latest { get; set; } = first;
    }
}
