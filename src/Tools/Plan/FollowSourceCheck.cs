using Slotwise.Data.Sources;
using Slotwise.Kubernetes.Client;
using Slotwise.Reconcilers.Planning;
using Slotwise.Tools.Following;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Plan;

/// <summary>Examines the Redis that a new <c>spec.follow</c> would replicate from, using a temporary pod.</summary>
static class FollowSourceCheck
{
    const int NearlyFullPercent = 80;
    const string CapacityAdvice = "raise spec.shards, spec.resources.limits.memory, or the maxmemory in spec.config";

    /// <summary>
    /// Adds to the plan what speaks against promoting the standby, according to the status of the replicating pod
    /// (<c>report</c>) and a check of the source Redis (<c>facts</c>).
    /// </summary>
    public static Forecast AddPreflight(
        Forecast forecast, RedisCluster wanted, FollowReport? report, SourceFacts? facts)
    {
        var promote = wanted.Spec.Follow!.Promote;
        if (facts is { HasWriters: true } && promote == Promotion.WritersStopped && report is not null)
        {
            report = report with { Hazards = [.. report.Hazards ?? [], Hazard.Writers with { SeenAt = report.At }] };
        }

        var isShared = facts?.IsShared == true || report?.IsShared == true;
        report = report is null ? null : report with { IsShared = isShared };
        var open = Preflight.DescribeHazards(report, wanted);
        var isRefused = open is not null && promote is Promotion.CloseSource or Promotion.WritersStopped;
        string?[] lines =
        [
            isRefused ? null : open,
            facts is { HasWriters: true } && !isRefused ? $"{Hazard.Writers.Text} before the switchover" : null,
            report is null ? "writes across slots are found while the cluster follows: see Promotable then" : null,
            facts is null ? Preflight.DescribeSkippedKeys(report) : null,
            Preflight.DescribeSharedSource(isShared, wanted),
            .. Preflight.FindRemarks(facts?.Traits ?? report?.Traits, wanted),
        ];
        var others = forecast.Refusals.Where(refusal => refusal.Reason != Preflight.FindingsOpen);
        return forecast with
        {
            Remarks = [.. forecast.Remarks, .. lines.OfType<string>().Select(line => $"Preflight: {line}")],
            Refusals = [.. isRefused ? others.Append(new(Preflight.FindingsOpen, $"spec.follow: {open}")) : others],
        };
    }

    public static async Task<Forecast> AddAsync(
        Forecast forecast, LiveCluster live, RedisCluster wanted, FollowReport? report, CancellationToken token)
    {
        using var api = live.Api.OpenForWriting();
        var image = wanted.Spec.Follow!.Image ?? await FindImageAsync(api, live.Name.Namespace, token)
            ?? await FindImageAsync(api, ns: null, token);
        if (image is null || !await NewPodDryRun.MayCreatePodsAsync(api, live.Name.Namespace, token))
        {
            var why =
                image is null ? "the operator's image is unknown: set spec.follow.image" : "you may not create pods";
            forecast = forecast with { Remarks = [.. forecast.Remarks, $"The source was not checked, as {why}."] };
            return report is null ? forecast : AddPreflight(forecast, wanted, report, facts: null);
        }

        var answer = await SourcePod.RunAsync(api, wanted, image, ["check"], token);
        var limit = RedisConfig.MemoryLimit(wanted.Spec.Resources);
        var maxMemory = DirectiveValues.ParseBytes(RedisConfig.Directives(wanted, limit)["maxmemory"]);
        var capacity = (long?)(maxMemory > 0 ? maxMemory : limit) * wanted.Spec.Shards;
        var failure = answer.Facts?.Bytes > capacity
            ? new JobReport("DoesNotFit", $"the masters' maxmemory has room for {ByteText.Of(capacity.Value)} only: "
                + CapacityAdvice)
            : answer.Failure;
        string[] remarks = answer.Facts is { } facts
            ? [$"{facts.Description}.", .. facts.Warnings.Select(warning => $"About the source: {warning}.")]
            : [];
        if (failure is null && capacity > 0
            && answer.Facts?.Bytes * 100 / capacity is >= NearlyFullPercent and var percent)
        {
            remarks =
                [.. remarks, $"Warning: the keys will fill {percent} % of the masters' maxmemory: {CapacityAdvice}."];
        }

        forecast = forecast with
        {
            Remarks = [.. forecast.Remarks, .. remarks],
            Refusals = failure is null
                ? forecast.Refusals
                : [.. forecast.Refusals, new Refusal(failure.Reason, $"spec.follow: {failure.Message}")],
        };
        return answer.Facts is null ? forecast : AddPreflight(forecast, wanted, report, answer.Facts);
    }

    /// <summary>
    /// Finds the operator's image, for the CLI's temporary pods. Returns null if no operator pod is found, or if their
    /// images differ: a temporary pod gets secrets such as the source's password, so its image must not be a guess.
    /// </summary>
    public static async Task<string?> FindImageAsync(KubernetesApi api, string? ns, CancellationToken token)
    {
        try
        {
            var options = new ListOptions { LabelSelector = $"{RedisClusterLabels.Name}=slotwise", Limit = null };
            var images =
                from pod in (await api.ListAsync<V1Pod>(ns, options, token)).Items
                from container in pod.Spec!.Containers
                where container.Args is ["run", ..]
                select container.Image;
            return images.Distinct().ToList() is [var only] ? only : null;
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            return null;
        }
    }
}
