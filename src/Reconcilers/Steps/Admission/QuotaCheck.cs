using System.Text.RegularExpressions;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Checks whether replacement pods fit into the ResourceQuotas. A dry run cannot show that: it checks only one pod, and
/// counts the old pod in addition to its replacement.
/// </summary>
public static class QuotaCheck
{
    /// <summary>Returns why the new pods would exceed a quota; null if they fit.</summary>
    /// <param name="quotas">The quotas of the namespace; empty if they cannot be read.</param>
    /// <param name="exceeded">The API server's rejection of one additional pod; null if that pod would fit.</param>
    /// <param name="incoming">The spec of each new pod.</param>
    /// <param name="outgoing">For each new pod in turn, the pod that is deleted first; null for none.</param>
    public static string? FindRefusal(
        IReadOnlyList<V1ResourceQuota> quotas,
        ExceededQuota? exceeded,
        V1PodSpec incoming,
        IReadOnlyList<V1Pod?> outgoing)
    {
        var refusals =
            from quota in quotas.Append(exceeded?.Quota).OfType<V1ResourceQuota>().DistinctBy(NameOf)
            let isNamed = exceeded is not null && NameOf(quota) == NameOf(exceeded.Quota)
            where isNamed || PodQuotaUsage.IsCounted(incoming, quota) == true
            from limit in quota.Status?.Hard ?? new SortedDictionary<string, Quantity>()
            let needed = exceeded?.Requested(limit.Key) ?? PodQuotaUsage.Of(incoming, limit.Key)
            where needed > 0
            let used = quota.Status!.Used?.GetValueOrDefault(limit.Key) ?? default
            from count in Enumerable.Range(1, outgoing.Count)
            let more = outgoing.Take(count).Sum(pod => needed - Freed(pod, quota, limit.Key))
            where used.Amount + more > limit.Value.Amount
            let isReported = isNamed && count == 1 && exceeded!.Requested(limit.Key) is not null
            orderby !isReported, count
            select isReported
                ? exceeded!.Text + (outgoing[0] is null ? "" : ", also without the outgoing pod")
                : $"exceeded quota: {NameOf(quota)}, {(count == 1 ? "the new pod needs" : $"{count} new pods need")} "
                    + $"{limit.Key}={Format(more, limit.Key)} more, used: {limit.Key}={used}, "
                    + $"limited: {limit.Key}={limit.Value}";
        return refusals.FirstOrDefault();
    }

    static decimal Freed(V1Pod? pod, V1ResourceQuota quota, string resource) =>
        pod?.Spec is { } spec && PodQuotaUsage.IsCounted(spec, quota) != false ? PodQuotaUsage.Of(spec, resource) : 0;

    static string? NameOf(V1ResourceQuota quota) => quota.Metadata.Name;

    static string Format(decimal amount, string resource) =>
        resource.EndsWith("cpu", StringComparison.Ordinal) ? $"{(long)(amount * 1000)}m"
        : amount != 0 && amount % (1 << 20) == 0 ? $"{(long)(amount / (1 << 20))}Mi"
        : $"{(long)amount}";
}

/// <summary>A parsed "exceeded quota" error. The API server lists only the resources that are exceeded.</summary>
public sealed partial class ExceededQuota
{
    readonly SortedDictionary<string, Quantity> _requested;

    ExceededQuota(string message, GroupCollection parts)
    {
        Text = message;
        _requested = ReadAmounts(parts["requested"]);
        Quota = new V1ResourceQuota
        {
            Metadata = new V1ObjectMeta { Name = parts["name"].Value },
            Status = new V1ResourceQuotaStatus(ReadAmounts(parts["limited"]), ReadAmounts(parts["used"])),
        };
    }

    public string Text { get; }

    /// <summary>The part of the quota that the error message reveals.</summary>
    public V1ResourceQuota Quota { get; }

    /// <summary>Parses an error message; null if it is not about an exceeded quota.</summary>
    public static ExceededQuota? Read(string? refusal) =>
        Message().Match(refusal ?? "") is { Success: true } match ? new ExceededQuota(refusal!, match.Groups) : null;

    /// <summary>
    /// Returns how much of a resource the rejected pod requested, according to the "exceeded quota" error; null if the
    /// error omits it.
    /// </summary>
    public decimal? Requested(string resource) =>
        _requested.TryGetValue(resource, out var amount) ? amount.Amount : null;

    static SortedDictionary<string, Quantity> ReadAmounts(Group list)
    {
        var amounts = new SortedDictionary<string, Quantity>(StringComparer.Ordinal);
        foreach (var entry in list.Value.Split(','))
        {
            if (entry.Split('=') is [var resource, var text] && Quantity.TryParse(text, out var amount))
            {
                amounts[resource] = amount;
            }
        }

        return amounts;
    }

    [GeneratedRegex(@"^pods ""[^""]*"" is forbidden: exceeded quota: (?<name>\S+), "
        + @"requested: (?<requested>\S+), used: (?<used>\S+), limited: (?<limited>\S+)$")]
    private static partial Regex Message();
}
