using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Revokes the logins that any client could obtain before the cluster had a password. An open server lets everybody add
/// users and passwords, and shows the replication password. Of the operator's other passwords it shows only hashes.
/// <list type="number">
/// <item>The write of the first password to the ACL file also sets <see cref="CredentialKeys.WasOpen"/>.</item>
/// <item>Servers lose unknown users here, and extra passwords in <see cref="ReplacePasswords"/>.</item>
/// <item>When no server has either, one write removes that key and starts to rotate the replication password.</item>
/// </list>
/// </summary>
public static class RevokeOpenAccess
{
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    public static RuleResult Plan(ClusterView view)
    {
        if (!IsPending(view) || InvalidSpec.Of(view).Count > 0)
        {
            return RuleResult.Nothing;
        }

        var deletions = from member in view.Members
                        where RequiresPassword(member) && HasUnknownUsers(view, member)
                        select new DeleteUnknownUsers(member.Reference, KnownNames(view));
        var message = "clients could read the replication password, which is replaced when "
            + (FindBlocker(view) ?? "the Secret is updated");
        return new([.. deletions], [new Wait("ReplacingPasswords", message, PollInterval) { IsLocal = true }], []);
    }

    /// <summary>Whether the replication password is to be replaced now, as no stranger can read the new one.</summary>
    public static bool IsDue(ClusterView view) => IsPending(view) && FindBlocker(view) is null;

    static bool IsPending(ClusterView view) => CredentialKeys.WasOpen.Read(view.Observation.CredentialsSecret);

    /// <summary>Returns what the replacement waits for, as a phrase after "when"; null if nothing.</summary>
    static string? FindBlocker(ClusterView view) =>
        view.Observation.Pods.FirstOrDefault(ReplacePasswords.IsUnsettled) is { } pod ? $"{pod.Name} runs and answers"
        : view.Members.Count == 0 ? "a server answers"
        : view.Members.FirstOrDefault(member => !RequiresPassword(member)) is { } open
            ? $"{open} requires the clients' password"
        : view.Members.FirstOrDefault(member => HasOtherLogins(view, member)) is { } odd
            ? $"{odd} has only the users and passwords of the spec"
        : UserState.Of(view).Users.Where(user => user.Name == Credentials.ReplicationUser)
            .SelectMany(UserState.Of(view).ServersLacking).FirstOrDefault() is { } changed
            ? $"{changed} has the operator's rules for {Credentials.ReplicationUser}"
        : null;

    static bool RequiresPassword(Member member) =>
        member.Server.Users?.FirstOrDefault(user => user.Name == AclUser.Default) is { Login: not AclUser.NoPassword };

    static bool HasUnknownUsers(ClusterView view, Member member) =>
        member.Server.Users!.ExceptBy(KnownNames(view), user => user.Name).Any();

    static bool HasOtherLogins(ClusterView view, Member member) =>
        HasUnknownUsers(view, member)
        || ReplacePasswords.HasOtherPasswords(view, member)
        || (from wanted in UserState.Of(view).Users
            join reported in member.Server.Users! on wanted.Name equals reported.Name
            select wanted.MatchesPasswordsOf(reported)).Contains(false);

    /// <summary>The users that <see cref="ManageUsers"/> maintains or deletes.</summary>
    static List<string> KnownNames(ClusterView view) => view.GetOrCompute(
        nameof(RevokeOpenAccess),
        view => UserState.Of(view).Users.Select(user => user.Name).Concat(UserState.Of(view).Surplus).ToList());
}

/// <summary>Deletes all ACL users of a server but the known ones, which closes their connections.</summary>
public sealed record DeleteUnknownUsers(ServerReference Server, IReadOnlyList<string> Known) : IStep
{
    const int MaxNamesInEvent = 5;
    const int MaxNameLength = 64;

    /// <summary>None, so that this step blocks no other.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("delete-unknown-users", Server.Pod);

    public string Description => $"delete the unknown users of {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        // The observation has the names as text, but a name may be empty or have any bytes.
        var answer = await context.ExecuteAsync(Server, _ => null, [ServerCommands.AclList], cancellationToken);
        if (answer.Replies is not [var users] || FindUnknown(users) is not [_, ..] names)
        {
            return StepOutcome.Skipped(answer is string reason ? reason : $"{Server} has no unknown users");
        }

        var delete = new RedisCommand(["ACL", "DELUSER", .. names.Select(name => new RedisArgument(name))]);
        var shown = string.Join(", ", names.Take(MaxNamesInEvent).Select(name => KeyText.Quote(name, MaxNameLength)));
        var message = $"deleted {Plural.Of(names.Count, "ACL user")} that {Server} got while it had no password "
            + $"({shown}{(names.Count > MaxNamesInEvent ? ", ..." : "")}): add those that you need to spec.users";
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, _ => null, [delete], cancellationToken),
            $"could not {Description}",
            StepOutcome.Done("UnknownUsersDeleted", message) with { IsWarning = true });
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(
        Server.Pod, server => server.Users = server.Users?.Where(user => Known.Contains(user.Name)).ToList());

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("anybody could have added them", "delete the ACL users that are not in spec.users")];

    List<byte[]> FindUnknown(RespValue list) =>
    [
        .. from line in list.ThrowIfError().Items.ToArray()
           let name = line.Bytes["user ".Length..].ToArray().TakeWhile(letter => letter != ' ').ToArray()
           where !Known.Contains(Encoding.UTF8.GetString(name))
           select name,
    ];
}
