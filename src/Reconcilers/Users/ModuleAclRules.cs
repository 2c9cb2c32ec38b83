using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Users;

/// <summary>Finds ACL rules that may need a module. A server cannot start with a rule it does not know.</summary>
public static class ModuleAclRules
{
    static readonly string[] BuiltInCategories =
    [
        "all", "admin", "bitmap", "blocking", "connection", "dangerous", "fast", "geo", "hash", "hyperloglog",
        "keyspace", "list", "pubsub", "read", "scripting", "set", "slow", "sortedset", "stream", "string",
        "transaction", "write",
    ];

    /// <summary>The commands that the rules allow or deny, without their subcommands.</summary>
    public static IEnumerable<string> Commands(AclUser user) =>
        Names(user).Where(name => name is not ['@', ..]).Select(name => name.Split('|')[0]);

    /// <summary>Returns the ACL categories in the user's rules that are not built in, such as a module's.</summary>
    public static IEnumerable<string> Categories(AclUser user) =>
        Names(user).Where(name => name is ['@', ..]).Select(name => name[1..]).Except(BuiltInCategories);

    /// <summary>Whether servers would probably reject the rules only because a module is not loaded yet.</summary>
    public static bool AwaitModules(ClusterView view, AclUser user) =>
        ModuleVariable.Of(view.Spec.Modules) is { Length: > 0 } wanted
        && (Categories(user).Any() || Commands(user).Any(name => name.Contains('.', StringComparison.Ordinal)))
        && view.Members.Select(PodModules.Of).Any(modules =>
            modules.Loaded.Count == 0 || ModuleVariable.Files(wanted, modules.Bundled).Except(modules.Loaded).Any());

    /// <summary>
    /// Whether all servers have loaded a module that a newly started server may lack. If so, an ACL rule that they all
    /// accept may still keep that new server from starting.
    /// </summary>
    public static bool MayOutliveModule(ClusterView view) => view.Members is [var first, ..]
        && DeniedModules.OnServer(view, first)
            .Any(file => view.Members.All(member => PodModules.Of(member).Loaded.Contains(file)));

    static IEnumerable<string> Names(AclUser user) =>
        from word in user.RuleTokens
        let bare = word.Trim('(', ')')
        where bare is ['+' or '-', _, ..]
        select bare[1..].ToLowerInvariant();
}
