using System.Text.RegularExpressions;
using Slotwise.Entities.Validation;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>
/// Decides which directive values may be shown. Servers and modules keep adding directives, so a denylist would be
/// incomplete: free text is hidden unless the operator wrote it.
/// </summary>
public static partial class DirectiveSecrets
{
    public const string Hidden = "(hidden)";

    public static bool MayShow(string name, string value) => value.Length == 0
        || (!SecretName().IsMatch(name)
            && (OwnedDirectives.Contains(name) || name == "notify-keyspace-events" || Plain().IsMatch(value)));

    public static string Show(string name, string value) => MayShow(name, value) ? value : Hidden;

    [GeneratedRegex("pass|auth$|secret|token|credential|key$|^user$|^loadmodule$", RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    /// <summary>Matches numbers, sizes and the known keywords of directives.</summary>
    [GeneratedRegex(
        @"\A((-?\d+(\.\d+)?([kmg]b?|%)?|""""|yes|no|always|everysec|noeviction|(allkeys|volatile)-(lru|lfu|random|ttl)"
        + "|normal|slave|replica|pubsub|ip|hostname|debug|verbose|notice|warning|disabled|swapdb|on-empty-db|local"
        + @"|default|ignore|panic|(all|reset)channels)( +|\z))+\z",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Plain();
}
