using System.Text.RegularExpressions;

namespace Slotwise.Reconcilers.Objects;

/// <summary>The shard to which an object belongs, and the server's pod if it belongs to one.</summary>
public sealed partial record ObjectLocation(int Shard, string? Pod)
{
    /// <summary>
    /// Locates a StatefulSet, a PodDisruptionBudget, a server's pod, or that pod's PVC or Service. It
    /// reverses <see cref="ClusterNames"/>, so the object need not exist. Other objects give null.
    /// </summary>
    public static ObjectLocation? Of(string cluster, string? name) =>
        Read(cluster, name, $"{cluster}-") ?? Read(cluster, name, $"{ClusterNames.DataVolume}-{cluster}-");

    static ObjectLocation? Read(string cluster, string? name, string prefix)
    {
        if (name?.StartsWith(prefix, StringComparison.Ordinal) != true
            || Indexes().Match(name[prefix.Length..]) is not { Success: true } match)
        {
            return null;
        }

        var shard = Parse(match.Groups["shard"]);
        var ordinal = match.Groups["ordinal"];
        return new(shard, ordinal.Success ? ClusterNames.Pod(cluster, shard, Parse(ordinal)) : null);

        static int Parse(Group number) => int.Parse(number.ValueSpan, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex("^(?<shard>[0-9]{1,4})(-(?<ordinal>[0-9]{1,4})(-address|-external)?)?$")]
    private static partial Regex Indexes();
}
