namespace Slotwise.Entities.Validation;

public static partial class RedisClusterRules
{
    /// <summary>ACL keywords that affect the login, and not the permissions.</summary>
    static string[] LoginKeywords => ["on", "off", "nopass", "reset", "resetpass"];

    static IEnumerable<ValidationRule> Users() =>
    [
        new()
        {
            Id = "user-name",
            Path = "spec",
            Cel = "!has(self.users) || self.users.all(user, user.name != 'default' && !user.name.startsWith('slotwise-'))",
            Message = "users must not name default, whose password is that of spec.auth, nor a user that begins with slotwise-, as the operator's own do: choose another name",
            FieldPath = ".users",
            Check = cluster => InvalidUsers(
                cluster,
                "name",
                user => user.Name == "default" || user.Name.StartsWith("slotwise-", StringComparison.Ordinal)),
        },
        new()
        {
            Id = "user-password",
            Path = "spec",
            Cel = "!has(self.users) || self.users.all(user, (has(user.generatePassword) && user.generatePassword) "
                + "|| (has(user.passwordSecrets) && size(user.passwordSecrets) > 0))",
            Message = "users need a password each: set generatePassword to true, or name a Secret in passwordSecrets",
            FieldPath = ".users",
            Check = cluster => InvalidUsers(
                cluster, "passwordSecrets", user => user is { PasswordSecrets: [], GeneratePassword: not true }),
        },
        new()
        {
            Id = "user-rules",
            Path = "spec",
            Cel = "!has(self.users) || self.users.all(user, !has(user.rules) "
                + $"|| !user.rules.matches('(?i)(^| )([><#!]|({string.Join('|', LoginKeywords)})( |$))'))",
            Message = "users[].rules say what a user may do, not how it logs in: leave out passwords, on, off, nopass, reset and resetpass, and name the password's Secret in passwordSecrets",
            FieldPath = ".users",
            Check = cluster => InvalidUsers(
                cluster,
                "rules",
                user => user.Rules.TrimEnd().Split(' ').Any(word =>
                    word is ['>' or '<' or '#' or '!', ..]
                    || LoginKeywords.Contains(word, StringComparer.OrdinalIgnoreCase))),
        },
    ];

    // The error omits the value, as it may be a password.
    static IEnumerable<Violation> InvalidUsers(
        RedisCluster cluster, string field, Func<RedisClusterUser, bool> isInvalid) =>
        cluster.Spec.Users.Index()
            .Where(user => isInvalid(user.Item))
            .Select(user => new Violation($"spec.users[{user.Index}].{field}", "set"));
}
