using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Keeps clients from the commands of modules that some server lacks or soon will lack. So no master gets a value that
/// another server cannot load. start.sh does the same for a server that starts.
/// </summary>
public static class ClosedModules
{
    /// <summary>A selector that allows no command marks a user for whom a module is closed.</summary>
    const string Mark = "(~slotwise-closed:";

    /// <summary>These commands can make a value of any type.</summary>
    static readonly string[] Restoring = ["restore", "restore-asking"];

    /// <summary>The files of the modules that the server has, and that clients may not use.</summary>
    public static IReadOnlyList<string> On(ClusterView view, Member member) =>
    [
        .. from file in PodModules.Of(member).Loaded
           where ModuleStages.Read(view.Observation.CredentialsSecret)[file] != ModuleStage.Open
           select file,
    ];

    /// <summary>The same for all servers.</summary>
    public static IReadOnlyList<(ServerReference Server, string File)> Of(ClusterView view) =>
        [.. from member in view.Members from file in On(view, member) select (member.Reference, file)];

    /// <summary>The files of the modules that are closed for a user, as a server reports the user.</summary>
    public static IEnumerable<string> For(AclUser reported) =>
        from word in reported.RuleWords
        where word.StartsWith(Mark, StringComparison.Ordinal)
        select word[Mark.Length..].TrimEnd(')');

    /// <summary>Whether exactly these modules are closed for the user. The operator's users call no module.</summary>
    public static bool Fit(AclUser reported, IReadOnlyList<string> files) => Credentials.IsOwn(reported)
        || For(reported).Order(StringComparer.Ordinal).SequenceEqual(files.Order(StringComparer.Ordinal));

    /// <summary>The user without the commands of these modules, also in each of its selectors.</summary>
    public static AclUser Close(AclUser user, IReadOnlyList<string> files, IEnumerable<string> commands)
    {
        if (files.Count == 0 || Credentials.IsOwn(user))
        {
            return user;
        }

        var denied = string.Join(' ', commands.Concat(Restoring).Order(StringComparer.Ordinal).Select(c => $"-{c}"));
        return user.Deny(denied, files.Select(file => $"{Mark}{file})"));
    }

    /// <summary>Asks a server for the names and the commands of the modules in these files.</summary>
    public static async Task<(string[] Names, string[] Commands)> DescribeAsync(
        IRedisSession server, IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        var modules = await server.AskAsync(ModuleCommands.List, cancellationToken);
        string[] names = [.. modules.Where(one => files.Contains(Path.GetFileName(one.Path))).Select(one => one.Name)];
        return (names, await ListNamesAsync(server, names, cancellationToken));
    }

    /// <summary>The commands of all modules, also of those that are built into the server.</summary>
    public static async Task<IReadOnlyList<CommandInfo>> ListCommandsAsync(
        IRedisSession server, CancellationToken cancellationToken)
    {
        var borrow = BorrowedRights.Borrow("+module|list +command|list");
        await server.ExecuteAsync([borrow], StepContext.AnswerTimeout, cancellationToken);
        var modules = await server.AskAsync(ModuleCommands.List, cancellationToken);
        var names = await ListNamesAsync(server, modules.Select(module => module.Name), cancellationToken);
        await server.ExecuteAsync([BorrowedRights.GiveBack], StepContext.AnswerTimeout, cancellationToken);
        return names is [] ? [] : await server.AskAsync(ModuleCommands.Describe(names), cancellationToken);
    }

    static async Task<string[]> ListNamesAsync(
        IRedisSession server, IEnumerable<string> modules, CancellationToken cancellationToken)
    {
        var commands = new List<string>();
        foreach (var module in modules)
        {
            commands.AddRange(await server.AskAsync(ModuleCommands.CommandsOf(module), cancellationToken));
        }

        return [.. commands.Order(StringComparer.Ordinal)];
    }

    static async Task<T> AskAsync<T>(this IRedisSession server, RedisCommand<T> command, CancellationToken token) =>
        command.Read((await server.ExecuteAsync([command], StepContext.AnswerTimeout, token))[0]);
}
