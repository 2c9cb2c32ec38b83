using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>A user of the servers, as a line of an ACL file or of ACL LIST describes it.</summary>
/// <param name="Name">The user's name.</param>
/// <param name="Login">
/// The hashes of the valid passwords, sorted, or <see cref="NoPassword"/>. If it is empty, nobody can log in.
/// </param>
/// <param name="Rules">What the user may do, in the words of ACL SETUSER.</param>
public sealed record AclUser(string Name, string Login, string Rules)
{
    /// <summary>The user of clients that name none.</summary>
    public const string Default = "default";

    public const string NoPassword = "nopass";

    /// <summary>What the user <see cref="Default"/> has unless commands are denied.</summary>
    public const string AllRules = "~* &* +@all";

    /// <summary>
    /// What that user has during a restore. The rights stay: a server replays its append-only file with them, and
    /// would drop transactions in silence (redis #14541).
    /// </summary>
    public const string SwitchedOff = $"{AllRules} off";

    /// <summary>Newer servers add this word to every user; it is what all versions do anyway.</summary>
    const string Sanitize = "sanitize-payload";

    public string[] LoginWords => Split(Login);

    public string[] RuleWords => Split(Rules);

    public string[] Denials => Array.FindAll(RuleWords, word => word is ['-', ..]);
    /// <summary>
    /// For ACL SETUSER. The rules begin anew, as a server adds those in brackets to what the user has already. The
    /// operator's own users keep the passwords that they have, as they have several while one is replaced.
    /// </summary>
    public string[] Words => Credentials.IsOwn(this)
        ? ["on", .. LoginWords, "resetkeys", "resetchannels", "clearselectors", "-@all", .. RuleWords]
        : ["reset", "on", .. LoginWords, .. RuleWords];

    /// <summary>Whether a user that a server reports logs in as this one should.</summary>
    public bool IsLoginOf(AclUser reported) =>
        Credentials.IsOwn(this) ? reported.LoginWords.Contains(Login) : reported.Login == Login;

    /// <summary>The line of an ACL file.</summary>
    public string Line => string.Join(' ', ["user", Name, "on", .. LoginWords, .. RuleWords]);

    /// <summary>
    /// A fingerprint of the rules, as a server reports them. Redis 7.0 reports single commands in another order in
    /// every process, so the order of neighbouring commands does not count. The order of all other words does.
    /// </summary>
    public string Reading
    {
        get
        {
            // The last command of a selector has the closing bracket at its end.
            var sorted = RuleWords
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

    /// <summary>A fingerprint of the rules as they were given.</summary>
    public string RulesHash => HashOf(RuleWords);

    /// <summary>The rules of the user <see cref="Default"/> outside of restores.</summary>
    public static string RulesFor(RedisClusterSpec spec)
    {
        DeniedCommand[] flushes = [DeniedCommand.FLUSHALL, DeniedCommand.FLUSHDB];
        var denied = (spec.DeniedCommands ?? []).SelectMany(one => flushes.Contains(one) ? flushes : [one]);
        return AllRules + string.Concat(denied.Distinct().Order().Select(one => $" -{one}".ToLowerInvariant()));
    }

    /// <summary>Null for a line that describes no user.</summary>
    public static AclUser? Parse(string line)
    {
        if (Split(line) is not ["user", var name, .. var words])
        {
            return null;
        }

        var login = words.Where(IsLogin).Order(StringComparer.Ordinal);
        var rules = words.Where(word => !IsLogin(word) && word is not ("on" or Sanitize));
        return new AclUser(name, string.Join(' ', login), string.Join(' ', rules));
    }

    /// <summary>
    /// The user with further rules, also in each of its selectors, and with selectors that mark that.
    /// </summary>
    public AclUser Deny(string denied, IEnumerable<string> marks)
    {
        var words = new List<string>();
        var isInSelector = false;
        foreach (var word in RuleWords)
        {
            isInSelector |= word[0] == '(';
            words.Add(isInSelector && word[^1] == ')' ? $"{word[..^1]} {denied})" : word);
            isInSelector &= word[^1] != ')';
        }

        return this with { Rules = string.Join(' ', [.. words, denied, .. marks]) };
    }

    /// <summary>Whether the rules outside of selectors allow a command. The last rule that names it decides.</summary>
    public bool MayCall(CommandInfo command)
    {
        string[] names = ["@all", command.Name, .. command.Categories];
        var (isInSelector, isAllowed) = (false, false);
        foreach (var word in RuleWords)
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

    /// <summary>Without the hashes: a weak password can be guessed from its hash.</summary>
    public override string ToString() => Name;

    static string HashOf(IEnumerable<string> words) => ContentHash.Of(JsonValue.Create(string.Join(' ', words))!);

    static bool IsCommand(string word) => word is ['+' or '-', not '@', ..];

    static bool IsLogin(string word) => word is NoPassword or ['#', ..];

    static string[] Split(string text) => text.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
