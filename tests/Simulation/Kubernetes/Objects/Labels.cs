using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <summary>Whether objects have the labels that somebody asks for.</summary>
static class Labels
{
    /// <summary>An empty selector selects everything; none at all, nothing.</summary>
    public static bool Match(V1LabelSelector? selector, IReadOnlyDictionary<string, string>? labels) => selector switch
    {
        null => false,
        { MatchExpressions: [{ OperatorProperty: "Exists", Key: var key }] } =>
            labels?.ContainsKey(key) == true && Match(selector.MatchLabels, labels),
        { MatchExpressions.Count: > 0 } => throw new NotSupportedException("a selector with expressions"),
        _ => Match(selector.MatchLabels, labels),
    };

    public static bool Match(IReadOnlyDictionary<string, string>? wanted, IReadOnlyDictionary<string, string>? labels) =>
        wanted is null || wanted.All(pair => labels?.GetValueOrDefault(pair.Key) == pair.Value);

    /// <param name="selector">Labels or <c>label=value</c>, with commas; null selects everything.</param>
    public static bool Match(string? selector, IReadOnlyDictionary<string, string>? labels) => selector?.Split('=') switch
    {
        null => true,
        _ when selector.Split(',') is [_, _, ..] terms => terms.All(term => Match(term, labels)),
        [var label] => labels?.ContainsKey(label) == true,
        [var label, var value] => labels?.GetValueOrDefault(label) == value,
        _ => throw new NotSupportedException($"the selector {selector}"),
    };
}
