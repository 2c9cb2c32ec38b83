using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>A Redis ACL user, as described by a line of an ACL file or of ACL LIST.</summary>
/// <param name="Login">
/// The sorted hashes of the valid passwords, or <see cref="NoPassword"/>. If empty, nobody can log in.
/// </param>
/// <param name="Rules">The user's permissions, in the syntax of ACL SETUSER.</param>
public sealed record AclUser(string Name, string Login, string Rules)
{
    /// <summary>The user of clients that do not specify a username.</summary>
    public const string Default = "default";

    public const string NoPassword = "nopass";

    /// <summary>The rules of the <see cref="Default"/> user unless the spec denies commands.</summary>
    public const string AllRules = "~* &* +@all";

    /// <summary>
    /// The rules of the default user during a restore: disabled, but with all permissions. A server replays its
    /// append-only file with these permissions, and would silently drop transactions without them (redis #14541).
    /// </summary>
    public const string DisabledRules = $"{AllRules} off";

    /// <summary>A flag that newer servers report for every user. It is ignored, as all versions behave so.</summary>
    const string SanitizeFlag = "sanitize-payload";

    public string[] PasswordHashes => Split(Login);

    public string[] RuleTokens => Split(Rules);

    public string[] DenyRules => Array.FindAll(RuleTokens, word => word is ['-', ..]);
    /// <summary>
    /// The arguments for ACL SETUSER. They reset the rules first, as a server appends selectors to the existing ones.
    /// The operator's own users keep their existing passwords, as they have several during a rotation.
    /// </summary>
    public string[] SetUserArguments => Credentials.IsSystemUser(this)
        ? ["on", .. PasswordHashes, "resetkeys", "resetchannels", "clearselectors", "-@all", .. RuleTokens]
        : ["reset", "on", .. PasswordHashes, .. RuleTokens];

    /// <summary>Whether the user that a server reports has the passwords that this user should have.</summary>
    public bool MatchesPasswordsOf(AclUser reported) =>
        Credentials.IsSystemUser(this) ? reported.PasswordHashes.Contains(Login) : reported.Login == Login;

    /// <summary>The user's line in an ACL file.</summary>
    public string Line => string.Join(' ', ["user", Name, "on", .. PasswordHashes, .. RuleTokens]);

    /// <summary>
    /// A fingerprint of the rules as a server reports them. The order of adjacent commands is ignored, as Redis 7.0
    /// reports them in a different order in every process. The order of all other rules is significant.
    /// </summary>
    public string ReportedRulesHash
    {
        get
        {
            // The last command of a selector has the closing bracket at its end.
            var sorted = RuleTokens
                .SelectMany(word => IsCommand(word) && word[^1] == ')' ? [word[..^1], ")"] : new[] { word })
                .ToList();
            for (var start = 0; start < sorted.Count; start++)
            {
                var commands = sorted.Skip(start).TakeWhile(IsCommand).Count();
                sorted.Sort(start, commands, StringComparer.Ordinal);
                start += commands;
            }

            return HashOf(sorted);
        }
    }

    /// <summary>A fingerprint of the rules exactly as they were specified.</summary>
    public string RulesHash => HashOf(RuleTokens);

    /// <summary>The rules of the user <see cref="Default"/> outside of restores.</summary>
    public static string RulesFor(RedisClusterSpec spec)
    {
        DeniedCommand[] flushes = [DeniedCommand.FLUSHALL, DeniedCommand.FLUSHDB];
        var denied = (spec.DeniedCommands ?? []).SelectMany(one => flushes.Contains(one) ? flushes : [one]);
        return AllRules + string.Concat(denied.Distinct().Order().Select(one => $" -{one}".ToLowerInvariant()));
    }

    /// <summary>Parses a line of an ACL file or of ACL LIST; null if it describes no user.</summary>
    public static AclUser? Parse(string line)
    {
        if (Split(line) is not ["user", var name, .. var words])
        {
            return null;
        }

        var login = words.Where(IsLogin).Order(StringComparer.Ordinal);
        var rules = words.Where(word => !IsLogin(word) && word is not ("on" or SanitizeFlag));
        return new AclUser(name, string.Join(' ', login), string.Join(' ', rules));
    }

    /// <summary>
    /// Returns the user with ACL deny rules appended, also inside each selector, which would otherwise still allow the
    /// commands. The markers are extra selectors that record why the commands are denied.
    /// </summary>
    public AclUser Deny(string denied, IEnumerable<string> markers)
    {
        var words = new List<string>();
        var isInSelector = false;
        foreach (var word in RuleTokens)
        {
            isInSelector |= word[0] == '(';
            words.Add(isInSelector && word[^1] == ')' ? $"{word[..^1]} {denied})" : word);
            isInSelector &= word[^1] != ')';
        }

        return this with { Rules = string.Join(' ', [.. words, denied, .. markers]) };
    }

    /// <summary>Whether the rules outside of selectors allow a command. The last matching rule decides.</summary>
    public bool MayCall(CommandInfo command)
    {
        string[] names = ["@all", command.Name, .. command.Categories];
        var (isInSelector, isAllowed) = (false, false);
        foreach (var word in RuleTokens)
        {
            isInSelector |= word[0] == '(';
            isAllowed = word.ToLowerInvariant() switch
            {
                _ when isInSelector => isAllowed,
                "allcommands" => true,
                "nocommands" => false,
                [('+' or '-') and var sign, .. var name] when names.Contains(name) => sign == '+',
                _ => isAllowed,
            };
            isInSelector &= word[^1] != ')';
        }

        return isAllowed;
    }

    /// <summary>Returns only the name, as a weak password can be guessed from its hash.</summary>
    public override string ToString() => Name;

    static string HashOf(IEnumerable<string> words) => ContentHash.Of(JsonValue.Create(string.Join(' ', words))!);

    static bool IsCommand(string word) => word is ['+' or '-', not '@', ..];

    static bool IsLogin(string word) => word is NoPassword or ['#', ..];

    static string[] Split(string text) => text.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
