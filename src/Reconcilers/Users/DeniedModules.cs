using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Denies clients the commands of modules that some server lacks or soon will lack, so that no master stores a value
/// that another server cannot load. start.sh does the same when a server starts.
/// </summary>
/// <remarks>A comment in dataset.sh cites this file as ClosedModules.cs.</remarks>
public static class DeniedModules
{
    /// <summary>
    /// The prefix of an ACL selector that grants nothing. It records in a user's rules which module's commands are
    /// denied.
    /// </summary>
    const string MarkerPrefix = "(~slotwise-closed:";

    /// <summary>Denied along with a module's own commands, as they can create values of its types too.</summary>
    static readonly string[] RestoreCommandNames = ["restore", "restore-asking"];

    /// <summary>
    /// Returns the file names of the server's loaded modules whose commands are denied to clients, because some other
    /// server may lack the module, now or soon.
    /// </summary>
    public static IReadOnlyList<string> OnServer(ClusterView view, Member member) =>
    [
        .. from file in PodModules.Of(member).Loaded
           where ModuleStages.Read(view.Observation.CredentialsSecret)[file] != ModuleStage.Open
           select file,
    ];

    /// <summary>
    /// Returns each server's loaded modules whose commands are denied to clients, because some other server may lack
    /// the module, now or soon.
    /// </summary>
    public static IReadOnlyList<(ServerReference Server, string File)> Of(ClusterView view) =>
        [.. from member in view.Members from file in OnServer(view, member) select (member.Reference, file)];

    /// <summary>Returns the file names of the modules that are marked as denied in a reported ACL user.</summary>
    public static IEnumerable<string> ForUser(AclUser reported) =>
        from word in reported.RuleTokens
        where word.StartsWith(MarkerPrefix, StringComparison.Ordinal)
        select word[MarkerPrefix.Length..].TrimEnd(')');

    /// <summary>
    /// Whether an ACL user, as a server reports it, is denied the commands of exactly the given module files. Always
    /// true for the operator's own users, which are exempt.
    /// </summary>
    public static bool Match(AclUser reported, IReadOnlyList<string> files) => Credentials.IsSystemUser(reported)
        || ForUser(reported).Order(StringComparer.Ordinal).SequenceEqual(files.Order(StringComparer.Ordinal));

    /// <summary>
    /// Returns the ACL user with the given module commands denied, also in each of its selectors, and with a marker
    /// that records each module file.
    /// </summary>
    public static AclUser Deny(AclUser user, IReadOnlyList<string> files, IEnumerable<string> commands)
    {
        if (files.Count == 0 || Credentials.IsSystemUser(user))
        {
            return user;
        }

        var denied = string.Join(
            ' ', commands.Concat(RestoreCommandNames).Order(StringComparer.Ordinal).Select(c => $"-{c}"));
        return user.Deny(denied, files.Select(file => $"{MarkerPrefix}{file})"));
    }

    /// <summary>Queries a server for the names and the commands of the modules in these files.</summary>
    public static async Task<(string[] Names, string[] Commands)> DescribeAsync(
        IRedisSession server, IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        var modules = await server.QueryAsync(ModuleCommands.List, cancellationToken);
        string[] names = [.. modules.Where(one => files.Contains(Path.GetFileName(one.Path))).Select(one => one.Name)];
        return (names, await ListNamesAsync(server, names, cancellationToken));
    }

    /// <summary>Lists the commands of all modules, including those that are built into the server.</summary>
    public static async Task<IReadOnlyList<CommandInfo>> ListCommandsAsync(
        IRedisSession server, CancellationToken cancellationToken)
    {
        var grant = TemporaryPermissions.Grant("+module|list +command|list");
        await server.ExecuteAsync([grant], StepContext.ReplyTimeout, cancellationToken);
        var modules = await server.QueryAsync(ModuleCommands.List, cancellationToken);
        var names = await ListNamesAsync(server, modules.Select(module => module.Name), cancellationToken);
        await server.ExecuteAsync([TemporaryPermissions.Revoke], StepContext.ReplyTimeout, cancellationToken);
        return names is [] ? [] : await server.QueryAsync(ModuleCommands.Describe(names), cancellationToken);
    }

    static async Task<string[]> ListNamesAsync(
        IRedisSession server, IEnumerable<string> modules, CancellationToken cancellationToken)
    {
        var commands = new List<string>();
        foreach (var module in modules)
        {
            commands.AddRange(await server.QueryAsync(ModuleCommands.CommandsOf(module), cancellationToken));
        }

        return [.. commands.Order(StringComparer.Ordinal)];
    }

    static async Task<T> QueryAsync<T>(this IRedisSession server, RedisCommand<T> command, CancellationToken token) =>
        command.Read((await server.ExecuteAsync([command], StepContext.ReplyTimeout, token))[0]);
}
