using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Finds the users' ACL rules that are not in the ACL file yet, and need a canary test. Passwords need none, as servers
/// get only their hashes.
/// </summary>
public static class NewRules
{
    /// <summary>Returns the ACL rules that are not in the ACL file yet, to be tested on one replica first.</summary>
    public static IEnumerable<NewValue> Of(ClusterView view) =>
        UserState.Of(view).Users.Select(UserState.Of(view).FindNewRules).OfType<NewValue>();

    /// <summary>Returns a refusal for rules that would crash a server; null if a canary may test them.</summary>
    /// <remarks>
    /// From Redis 7.2 on, a server stores command rules as text, and splits that text like a line of redis.conf
    /// whenever it lists its users. An unclosed quote makes it abort.
    /// </remarks>
    public static Refusal? RefuseFatal(AclUser user) =>
        user.RuleTokens.FirstOrDefault(IsCommandWithQuote) is { } quoted
            ? new Refusal(
                "BadUser",
                $"{FieldOf(user)}: {quoted} has a quote in the name of a command, which crashes Redis 7.2 or later and "
                + "Valkey; the user keeps the rules that it had: remove the quote")
        : user.RuleTokens.FirstOrDefault(IsPatternWithoutAccess) is { } pattern
            ? new Refusal(
                "BadUser",
                $"{FieldOf(user)}: {pattern} has neither R nor W after its %, which crashes Redis 7.0 and other "
                + "servers with CVE-2024-51741; the user keeps the rules that it had: "
                + "write %R~, %W~ or ~ before the pattern")
        : null;

    internal static NewValue Describe(ClusterView view, AclUser user, ReportedRules reported, bool isRecorded)
    {
        List<Member> servers = [.. view.Members.Where(member => member.Server.Users is not null)];
        return new NewValue(
            FieldOf(user),
            user.RulesHash,
            isRecorded ? servers : [],
            servers.FindAll(server => !reported.AreAmong(user, server.Server.Users!)),
            first => new SetUsers([new(user, [first.Reference])], [], [], SecretOf(view), reported)
            {
                Denied = DeniedModules.Of(view),
            })
        {
            // No soak time is needed: bad rules can crash a server only when it lists its users, and every reconcile
            // makes it do that.
            ObservationPeriod = TimeSpan.Zero,
            Objection = RefuseFatal(user),
            IsDue = !ModuleAclRules.AwaitModules(view, user),
        };
    }

    static ObjectReference SecretOf(ClusterView view) => ObjectReference.Of(view.Observation.CredentialsSecret!);

    static bool IsCommandWithQuote(string word) =>
        word.TrimStart('(') is ['+' or '-', ..] && word.AsSpan().ContainsAny('"', '\'');

    static bool IsPatternWithoutAccess(string word) => word.Trim('(', ')') is ['%'] or ['%', '~', ..];

    static string FieldOf(AclUser user) => $"spec.users[{user.Name}].rules";
}
