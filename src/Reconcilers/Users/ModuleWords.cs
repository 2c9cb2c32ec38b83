using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Users;

/// <summary>The words in a user's rules that may need a module. No server starts with a word that it lacks.</summary>
public static class ModuleWords
{
    static readonly string[] OwnCategories =
    [
        "all", "admin", "bitmap", "blocking", "connection", "dangerous", "fast", "geo", "hash", "hyperloglog",
        "keyspace", "list", "pubsub", "read", "scripting", "set", "slow", "sortedset", "stream", "string",
        "transaction", "write",
    ];

    /// <summary>The commands that the rules allow or deny, without their subcommands.</summary>
    public static IEnumerable<string> Commands(AclUser user) =>
        Names(user).Where(name => name is not ['@', ..]).Select(name => name.Split('|')[0]);

    /// <summary>The categories in the rules that not every server has.</summary>
    public static IEnumerable<string> Categories(AclUser user) =>
        Names(user).Where(name => name is ['@', ..]).Select(name => name[1..]).Except(OwnCategories);

    /// <summary>Whether servers would most likely refuse the rules only because a module has yet to come.</summary>
    public static bool AwaitModules(ClusterView view, AclUser user) =>
        ModuleLines.Of(view.Spec.Modules) is { Length: > 0 } wanted
        && (Categories(user).Any() || Commands(user).Any(name => name.Contains('.', StringComparison.Ordinal)))
        && view.Members.Select(PodModules.Of).Any(modules =>
            modules.Loaded.Count == 0 || ModuleLines.Files(wanted, modules.Brought).Except(modules.Loaded).Any());

    /// <summary>
    /// Whether all servers have a module that the next one may lack. That they all take a rule proves nothing then.
    /// </summary>
    public static bool MayOutliveModule(ClusterView view) => view.Members is [var first, ..]
        && ClosedModules.On(view, first)
            .Any(file => view.Members.All(member => PodModules.Of(member).Loaded.Contains(file)));

    static IEnumerable<string> Names(AclUser user) =>
        from word in user.RuleWords
        let bare = word.Trim('(', ')')
        where bare is ['+' or '-', _, ..]
        select bare[1..].ToLowerInvariant();
}
