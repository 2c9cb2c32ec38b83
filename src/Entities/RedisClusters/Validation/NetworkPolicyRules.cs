using System.Net;

namespace Slotwise.Entities.Validation;

/// <summary>Validates policy peers as Kubernetes does, whose own error would name no field of the spec.</summary>
static class NetworkPolicyRules
{
    /// <summary>The maximum number of labels, values and IP ranges in one peer.</summary>
    const int MaxTerms = 256;

    const string Name = "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?";
    const string Domain = "[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?";
    const string Spelling = "up to 63 letters, digits, '-', '_' and '.', with a letter or a digit at both ends";

    public static IEnumerable<FieldError> Check(RedisClusterNetworkPolicy? policy) =>
        policy is { Enabled: false } and not { Clients: null, Metrics: null }
            ? [new("spec.networkPolicy.enabled", "false", "admits everybody: remove it, or remove clients and metrics")]
            : [.. CheckPeers("clients", policy?.Clients), .. CheckPeers("metrics", policy?.Metrics)];

    static IEnumerable<FieldError> CheckPeers(string list, IReadOnlyList<V1NetworkPolicyPeer>? peers) =>
        (peers ?? []).SelectMany((peer, index) => CheckPeer($"spec.networkPolicy.{list}[{index}]", peer).Take(1));

    static IEnumerable<FieldError> CheckPeer(string path, V1NetworkPolicyPeer peer) => peer switch
    {
        _ when CountTerms(peer) is > MaxTerms and var terms =>
            [new(path, $"{terms} terms", $"may have {MaxTerms}: put the others into a NetworkPolicy of your own")],
        { PodSelector: null, NamespaceSelector: null, IpBlock: null } =>
            [new(path, "{}", "selects nothing: give it a podSelector, a namespaceSelector or an ipBlock")],
        { PodSelector: null, NamespaceSelector: null, IpBlock: { } block } => CheckBlock($"{path}.ipBlock", block),
        { IpBlock: { } block } =>
            [new($"{path}.ipBlock", block.Cidr, "cannot be combined with a selector: give it an entry of its own")],
        _ => CheckSelector($"{path}.podSelector", peer.PodSelector)
            .Concat(CheckSelector($"{path}.namespaceSelector", peer.NamespaceSelector)),
    };

    static int CountTerms(V1NetworkPolicyPeer peer) =>
        CountTerms(peer.PodSelector) + CountTerms(peer.NamespaceSelector) + (peer.IpBlock?.Except?.Count ?? 0);

    static int CountTerms(V1LabelSelector? selector) => (selector?.MatchLabels?.Count ?? 0)
        + (selector?.MatchExpressions?.Sum(term => 1 + (term.Values?.Count ?? 0)) ?? 0);

    static IEnumerable<FieldError> CheckBlock(string path, V1IPBlock block) =>
        !IPNetwork.TryParse(block.Cidr, out var all)
            ? [new($"{path}.cidr", block.Cidr, "is not a CIDR range: write it like 192.0.2.0/24")]
            : from text in block.Except ?? []
              where !IPNetwork.TryParse(text, out var part)
                  || !all.Contains(part.BaseAddress)
                  || part.PrefixLength <= all.PrefixLength
              select new FieldError($"{path}.except", text, $"write a smaller range within {block.Cidr}");

    static IEnumerable<FieldError> CheckSelector(string path, V1LabelSelector? selector) =>
    [
        .. selector?.MatchLabels?.SelectMany(label => CheckLabel($"{path}.matchLabels", label.Key, [label.Value]))
            ?? [],
        .. selector?.MatchExpressions?.SelectMany((term, index) => CheckTerm($"{path}.matchExpressions[{index}]", term))
            ?? [],
    ];

    static IEnumerable<FieldError> CheckTerm(string path, V1LabelSelectorRequirement term) =>
        (term.OperatorProperty, term.Values ?? []) switch
        {
            ("In" or "NotIn", []) => [new($"{path}.values", "[]", $"{term.OperatorProperty} needs values: add one")],
            ("Exists" or "DoesNotExist", [var first, ..]) =>
                [new($"{path}.values", first, $"{term.OperatorProperty} takes no values: remove them")],
            ("In" or "NotIn" or "Exists" or "DoesNotExist", var values) => CheckLabel(path, term.Key, values),
            var (unknown, _) => [new($"{path}.operator", unknown, "write In, NotIn, Exists or DoesNotExist")],
        };

    public static IEnumerable<FieldError> CheckLabel(string path, string key, IReadOnlyList<string> values) =>
        !FieldRanges.Matches(key, $"^({Domain}/)?{Name}$")
            ? [new(path, key, $"is not a valid label key: after an optional DOMAIN/, write {Spelling}")]
            : from value in values
              where !FieldRanges.Matches(value, $"^({Name})?$")
              select new FieldError(path, value, $"is not a valid label value: write {Spelling}");
}
