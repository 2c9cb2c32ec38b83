using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Denies clients the commands of modules that some server lacks or soon will lack, so that no master stores a value
/// that another server cannot load. start.sh does the same when a server starts.
/// </summary>
public static class ClosedModules
{
    /// <summary>The prefix of an ACL selector that allows nothing, and only marks a module as denied.</summary>
    const string Mark = "(~slotwise-closed:";

    /// <summary>The commands that can create a value of any type, and so are denied too.</summary>
    static readonly string[] Restoring = ["restore", "restore-asking"];

    /// <summary>Returns the file names of the server's loaded modules that clients may not use.</summary>
    public static IReadOnlyList<string> On(ClusterView view, Member member) =>
    [
        .. from file in PodModules.Of(member).Loaded
           where ModuleStages.Read(view.Observation.CredentialsSecret)[file] != ModuleStage.Open
           select file,
    ];

    /// <summary>Returns, for all servers, the loaded modules that clients may not use.</summary>
    public static IReadOnlyList<(ServerReference Server, string File)> Of(ClusterView view) =>
        [.. from member in view.Members from file in On(view, member) select (member.Reference, file)];

    /// <summary>Returns the file names of the modules that are marked as denied in a reported ACL user.</summary>
    public static IEnumerable<string> For(AclUser reported) =>
        from word in reported.RuleWords
        where word.StartsWith(Mark, StringComparison.Ordinal)
        select word[Mark.Length..].TrimEnd(')');

    /// <summary>Whether exactly these modules are denied to the user. The operator's users are exempt.</summary>
    public static bool Fit(AclUser reported, IReadOnlyList<string> files) => Credentials.IsOwn(reported)
        || For(reported).Order(StringComparer.Ordinal).SequenceEqual(files.Order(StringComparer.Ordinal));

    /// <summary>Returns the user with these modules' commands denied, also in each of its selectors.</summary>
    public static AclUser Close(AclUser user, IReadOnlyList<string> files, IEnumerable<string> commands)
    {
        if (files.Count == 0 || Credentials.IsOwn(user))
        {
            return user;
        }

        var denied = string.Join(' ', commands.Concat(Restoring).Order(StringComparer.Ordinal).Select(c => $"-{c}"));
        return user.Deny(denied, files.Select(file => $"{Mark}{file})"));
    }

    /// <summary>Queries a server for the names and the commands of the modules in these files.</summary>
    public static async Task<(string[] Names, string[] Commands)> DescribeAsync(
        IRedisSession server, IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        var modules = await server.AskAsync(ModuleCommands.List, cancellationToken);
        string[] names = [.. modules.Where(one => files.Contains(Path.GetFileName(one.Path))).Select(one => one.Name)];
        return (names, await ListNamesAsync(server, names, cancellationToken));
    }

    /// <summary>Lists the commands of all modules, including those that are built into the server.</summary>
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
