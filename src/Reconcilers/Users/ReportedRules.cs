using System.Text.Json;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// The annotation on the Secret that records how servers report the ACL rules that they accepted. Each version
/// normalizes rules differently, so a comparison with the original text would find a difference in every reconcile.
/// </summary>
/// <param name="ByUser">For each user, the hash of the given rules, then a hash of each reported form.</param>
public sealed record ReportedRules(IReadOnlyDictionary<string, string> ByUser)
{
    public static readonly Annotation<ReportedRules> Annotation =
        new("slotwise.dev/user-rules", StoredOn.Credentials, Lasts.WithObject, Codecs.Of(Parse));

    static readonly ReportedRules None = new(new SortedDictionary<string, string>(StringComparer.Ordinal));

    /// <summary>Reads the annotation of the Secret; empty if it is missing or invalid.</summary>
    public static ReportedRules Of(V1Secret? secret) => Annotation.Read(secret) ?? None;

    static ReportedRules Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text) is JsonObject entries ? None.With(entries) : None;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return None;
        }
    }

    public override string ToString() =>
        new JsonObject(ByUser.Select(user => KeyValuePair.Create(user.Key, (JsonNode?)user.Value))).ToJsonString();

    /// <summary>Whether this annotation records that some server has accepted the user's current ACL rules.</summary>
    public bool AreAccepted(AclUser user) => HashesOf(user.Name) is [var given, ..] && given == user.RulesHash;

    /// <summary>Whether the reported rules are a known normalized form of the user's desired rules.</summary>
    public bool AreSame(AclUser user, AclUser reported) =>
        AreAccepted(user) && HashesOf(user.Name).Skip(1).Contains(reported.ReportedRulesHash);

    /// <summary>Whether the users that a server reports include this user with these rules.</summary>
    public bool AreAmong(AclUser user, IReadOnlyList<AclUser> reported) =>
        reported.Any(other => other.Name == user.Name && AreSame(user, other));

    /// <summary>Returns a copy that also records how a server's ACL LIST normalized the user's rules.</summary>
    public ReportedRules With(AclUser user, AclUser reported)
    {
        if (AreSame(user, reported))
        {
            return this;
        }

        string[] known = AreAccepted(user) ? HashesOf(user.Name) : [user.RulesHash];
        return With(
            [KeyValuePair.Create(user.Name, (JsonNode?)string.Join(' ', [.. known, reported.ReportedRulesHash]))]);
    }

    ReportedRules With(IEnumerable<KeyValuePair<string, JsonNode?>> entries)
    {
        var byUser = new SortedDictionary<string, string>(ByUser.ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, hashes) in entries)
        {
            byUser[name] = hashes?.GetValue<string>() ?? "";
        }

        return new ReportedRules(byUser);
    }

    string[] HashesOf(string user) => ByUser.GetValueOrDefault(user)?.Split(' ') ?? [];
}
