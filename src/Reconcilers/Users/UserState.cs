using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Users;

/// <summary>
/// Computes the ACL users that servers should have: those of the spec, with the passwords in its Secrets and, for a
/// grace period, their previous passwords. It plans no steps.
/// </summary>
/// <remarks>
/// A container that restarts in place loads the ACL file, and a server cannot start with a rule that it does not know.
/// So rules enter the file only after their canary test, and after every server has accepted them.
/// </remarks>
public sealed class UserState
{
    readonly ClusterView _view;
    readonly ClientUsers? _stored;
    readonly List<OldLogin> _oldLogins = [];
    readonly List<Refusal> _problems = [];

    UserState(ClusterView view)
    {
        _view = view;
        var secret = view.Observation.CredentialsSecret;
        _stored = ClientUsers.Read(secret);
        Reported = ReportedRules.Of(secret);
        var restore = RestoreState.Of(view);
        var writes = WriteState.Of(view).Next;
        IsManaged = restore.IsLocked || writes is { WasAlwaysWritable: false }
            || ClientUsers.AreManaged(view.Spec, _stored);
        var optional = OptionalUser.AllOf(view);
        Users = [.. optional.SelectMany(one => one.Users)];
        Surplus = [.. optional.SelectMany(one => one.Surplus)];
        OptionalLogins = [.. optional.Select(one => one.NameInSecret).OfType<string>()];
        if (!IsManaged)
        {
            File = ClientUsers.Unrestricted with { Writes = writes };
            return;
        }

        var rules = restore.IsLocked ? AclUser.DisabledRules : AclUser.RulesFor(view.Spec);
        List<AclUser> clients = [WithOldLogins(AclUser.Default, ReadDefaultLogin(), rules)];
        foreach (var user in restore.IsLocked ? [] : view.Spec.Users)
        {
            var login = ReadLogin(user.Name, user.PasswordSecrets, $"spec.users[{user.Name}].passwordSecrets");
            login.UnionWith(user.GeneratePassword == true ? ReadGeneratedLogin(user.Name) : []);
            clients.Add(WithOldLogins(user.Name, login, string.Join(' ', new AclUser("", "", user.Rules).RuleTokens)));
        }

        OldLogin[] deleted = [.. FindDeleted(clients)];
        Surplus = [.. deleted.Select(user => user.User), .. Surplus];
        File = new ClientUsers(
            [.. clients.Select(InFile).OfType<AclUser>()], [.. _oldLogins, .. deleted, .. FindNew(clients)])
        {
            RestoreResult = restore.Result,
            Writes = writes,
        };
        Users = [.. Credentials.SystemUsers(secret), .. Users, .. clients];
    }

    /// <summary>Whether the operator manages the clients' ACL users at all.</summary>
    public bool IsManaged { get; }

    /// <summary>
    /// The names of the operator's ACL users for optional features, such as backups, whose passwords the credentials
    /// Secret should hold.
    /// </summary>
    public IReadOnlyList<string> OptionalLogins { get; }

    /// <summary>All users that every server should have.</summary>
    public IReadOnlyList<AclUser> Users { get; }

    /// <summary>The users that were removed from the spec, and that servers may still have.</summary>
    public IReadOnlyList<string> Surplus { get; }

    /// <summary>The desired content of the clients' ACL file, and the related state in the Secret.</summary>
    public ClientUsers File { get; }

    /// <summary>
    /// How servers normalize each ACL user's rules in ACL LIST, to recognize rules that are already set.
    /// </summary>
    public ReportedRules Reported { get; }

    /// <summary>Whether the operator has yet to generate the clients' password.</summary>
    public bool NeedsPassword { get; private set; }

    /// <summary>The refusals for referenced Secrets that are missing or hold no usable password.</summary>
    public IReadOnlyList<Refusal> Problems => _problems;

    public static UserState Of(ClusterView view) =>
        view.GetOrCompute(nameof(UserState), view => new UserState(view));

    /// <summary>Returns the responding servers on which the user is missing or differs.</summary>
    public IReadOnlyList<ServerReference> ServersLacking(AclUser user) =>
    [
        .. from member in _view.Members
           where member.Server.Users is { } users && !Has(users, user, DeniedModules.OnServer(_view, member))
           select member.Reference,
    ];

    /// <summary>
    /// Returns the servers that lack <c>admitted</c>, the form of the ACL user that is safe to apply now. It skips the
    /// replica that is testing the new rules of <c>wanted</c>.
    /// </summary>
    public IReadOnlyList<ServerReference> ServersLacking(AclUser admitted, AclUser wanted) =>
    [
        .. from server in ServersLacking(admitted)
           where FindNewRules(wanted)?.FindTest(_view)?.Run?.PodUid != server.PodUid
           select server,
    ];

    /// <summary>
    /// Returns the ACL user in the form that is safe to apply to all servers now. Until its new rules have passed a
    /// test on one replica, it keeps the rules from the ACL file; null if the file does not have the user.
    /// </summary>
    public AclUser? ApplicableNow(AclUser user) => FindNewRules(user)?.IsProven(_view) == false ? InFile(user) : user;

    /// <summary>
    /// Returns the user's ACL rules if they must be tested on one replica first. Null if the operator wrote them
    /// itself, or the ACL file has them already.
    /// </summary>
    public NewValue? FindNewRules(AclUser user) =>
        user.Name == AclUser.Default
        || Credentials.IsSystemUser(user)
        || _stored?.Find(user.Name)?.Rules == AclUser.Parse(user.Line)!.Rules
            ? null
            : _view.GetOrCompute($"rules of {user}", view => NewRules.Describe(view, user, Reported, IsRecorded(user)));

    /// <summary>Returns the user's most recently replaced login that is still accepted; otherwise null.</summary>
    public OldLogin? OldLoginOf(string user) => _oldLogins.Where(old => old.User == user).MaxBy(old => old.Since);

    /// <summary>Returns when servers stop accepting a user's replaced password.</summary>
    public DateTimeOffset GraceEndOf(OldLogin old) => old.Since + GracePeriod;

    TimeSpan GracePeriod => (_view.Spec.Auth ?? new RedisClusterAuth()).EffectiveGracePeriod;

    bool Has(IReadOnlyList<AclUser> users, AclUser wanted, IReadOnlyList<string> deniedModules) =>
        users.FirstOrDefault(user => user.Name == wanted.Name) is { } reported
        && wanted.MatchesPasswordsOf(reported)
        && DeniedModules.Match(reported, deniedModules)
        && ReadOnlyAcl.Matches(
            reported, WriteState.Of(_view).Current, ModuleStages.Read(_view.Observation.CredentialsSecret))
        && Reported.AreSame(wanted, reported);

    /// <summary>
    /// Returns the user for the ACL file, with rules that every server has accepted; null for a new user until all
    /// have. All pods share the file, and during an upgrade the older servers may not know a rule.
    /// </summary>
    AclUser? InFile(AclUser user) =>
        FindRulesToKeep(user) is { } denying ? user with { Rules = denying }
        : FindNewRules(user) is not { } rules || AreAcceptedEverywhere(rules) ? user
        : _stored?.Find(user.Name) is { } before && !MayPreventStartup(before) ? user with { Rules = before.Rules }
        : null;

    /// <summary>
    /// Returns the old ACL rules of <c>default</c> while it goes back to being unrestricted; otherwise null. They stay
    /// in the ACL file until no server has them: once the file restricts nothing, the operator may stop managing users,
    /// and would leave the remaining servers restricted.
    /// </summary>
    string? FindRulesToKeep(AclUser user) =>
        user is { Name: AclUser.Default, Rules: AclUser.AllRules }
        && _stored?.Find(user.Name) is { DenyRules: [_, ..] } before
        && (_view.Unreachable.Count > 0 || ServersLacking(user).Count > 0)
            ? before.Rules
            : null;

    /// <summary>
    /// Whether servers are failing to start, possibly because of this user's old rules, which are still in the ACL
    /// file. Such a user is dropped from the file, so that servers start and a replica can test the corrected rules.
    /// Running servers keep the user.
    /// </summary>
    bool MayPreventStartup(AclUser before) => StartupCrashes.Of(_view).Any(exit =>
        _view.Members.Count == 0
        || NewRules.RefuseFatal(before) is not null
        || exit.Message?.Contains("ACL", StringComparison.Ordinal) == true);

    /// <summary>
    /// Whether the credentials Secret lists the ACL user, as it must before a server gets that user. Otherwise, if the
    /// operator crashed and the user was then removed from the spec, nothing would show that it has to be deleted.
    /// </summary>
    public bool IsRecorded(AclUser user) =>
        Credentials.IsSystemUser(user) || _stored?.Find(user.Name) is not null || FindNewUserEntry(user) is not null;

    OldLogin? FindNewUserEntry(AclUser user) =>
        _stored?.OldLogins.FirstOrDefault(old => (old.User, old.Credential) == (user.Name, OldLogin.New));

    IEnumerable<OldLogin> FindNew(List<AclUser> wanted) =>
        from user in wanted
        where InFile(user) is null
        select FindNewUserEntry(user) ?? new OldLogin(user.Name, OldLogin.New, _view.Observation.At);

    bool AreAcceptedEverywhere(NewValue rules) =>
        rules.IsProven(_view)
        && rules.Lacking.Count == 0
        && rules.Servers.Count == _view.Members.Count
        && _view.Unreachable.Count == 0
        && !ModuleAclRules.MayOutliveModule(_view);

    /// <summary>
    /// Returns the users that the operator created and that were removed from the spec. They are remembered for a
    /// while, as a container that restarts in place brings them back until its kubelet has updated the ACL file.
    /// </summary>
    IEnumerable<OldLogin> FindDeleted(List<AclUser> wanted)
    {
        var now = _view.Observation.At;
        var old = _stored?.OldLogins ?? [];
        var made = old.Where(login => login.Credential == OldLogin.New).Select(login => login.User);
        var fresh = (_stored?.Users ?? []).Select(user => user.Name).Concat(made)
            .Select(user => new OldLogin(user, OldLogin.Deleted, now));
        var known = old.Where(login => login.Credential == OldLogin.Deleted
            && (login.Since + ConfigMaps.MaxFileSyncDelay > now || _view.Unreachable.Count > 0));
        return from login in fresh.Concat(known).DistinctBy(login => login.User)
               where !wanted.Exists(user => user.Name == login.User)
               select login;
    }

    SortedSet<string> ReadDefaultLogin()
    {
        const string Field = "spec.auth.passwordSecret";
        switch (_view.Spec.Auth)
        {
            case null when _stored is not null || _view.Spec.Users.Count > 0:
                return KnownLogin(AclUser.Default);
            case null or { Enabled: false }:
                return new SortedSet<string>(StringComparer.Ordinal) { AclUser.NoPassword };
            case { PasswordSecret: { } given }:
                return ReadLogin(AclUser.Default, [given], Field);
            default:
                var name = ClusterNames.AuthSecret(_view.Observation.Key.Name);
                var secret = _view.Observation.Objects.Secrets
                    .FirstOrDefault(secret => secret.Metadata.Name == name && _view.IsOurs(secret));
                NeedsPassword = Credentials.Read(secret, Credentials.ClientPasswordKey) is null;
                return NeedsPassword
                    ? KnownLogin(AclUser.Default)
                    : new(
                        ClientUsers.PasswordHashes(secret!.Data![Credentials.ClientPasswordKey]),
                        StringComparer.Ordinal);
        }
    }

    /// <summary>Reads the hashes of a generated password. Until there is one, the previous ones stay valid.</summary>
    IEnumerable<string> ReadGeneratedLogin(string user) => GeneratePasswords.Find(_view, user) is { } secret
        ? ClientUsers.PasswordHashes(secret.Data![Credentials.ClientPasswordKey])
        : KnownLogin(user);

    /// <summary>Reads a user's password hashes. While a Secret is missing, the previous ones stay valid.</summary>
    SortedSet<string> ReadLogin(string user, IReadOnlyList<SecretKeyReference> sources, string field)
    {
        var login = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var source in sources)
        {
            var hashes = ReadPassword(source, field);
            login.UnionWith(hashes.Length > 0 ? hashes : KnownLogin(user));
        }

        return login;
    }

    string[] ReadPassword(SecretKeyReference source, string field)
    {
        // A Secret whose informer has not synced is no error: the sync triggers the next reconcile.
        if (!_view.Observation.ReferencedSecrets.TryGetValue(source.Name, out var secret))
        {
            return [];
        }

        var password = secret?.Data?.GetValueOrDefault(source.Key);
        var isTooLong = password?.Length > Credentials.MaxPasswordLength;
        string[] hashes = isTooLong ? [] : [.. ClientUsers.PasswordHashes(password ?? [])];
        if (hashes.Length == 0)
        {
            var problem = secret is null ? $"there is no Secret {source.Name} in this namespace"
                : password is null ? $"Secret {source.Name} has no key {source.Key}"
                : isTooLong ? $"key {source.Key} of Secret {source.Name} has over 16 KiB, more than a password may have"
                : $"key {source.Key} of Secret {source.Name} is empty";
            _problems.Add(new Refusal(
                "PasswordMissing",
                $"{field}: {problem}: put the password there; until then nothing changes for clients"));
        }

        return hashes;
    }

    /// <summary>Returns the user's password hashes in the stored ACL file, except replaced ones.</summary>
    SortedSet<string> KnownLogin(string user)
    {
        var old = from login in _stored?.OldLogins ?? []
                  where login.User == user
                  select login.Credential;
        return new(_stored?.Find(user)?.PasswordHashes.Except(old) ?? [], StringComparer.Ordinal);
    }

    AclUser WithOldLogins(string name, SortedSet<string> login, string rules)
    {
        var now = _view.Observation.At;
        foreach (var hash in _stored?.Find(name)?.PasswordHashes ?? [])
        {
            if (login.Contains(hash) || login.Contains(AclUser.NoPassword))
            {
                continue;
            }

            var known = _stored!.OldLogins.FirstOrDefault(old => (old.User, old.Credential) == (name, hash));
            var old = known ?? new OldLogin(name, hash, now);

            // Keep an old password during its grace period, and beyond it while the new one's Secret cannot be read.
            if (login.Count == 0 || GraceEndOf(old) > now)
            {
                _oldLogins.Add(old);
            }
        }

        // Accept the replaced passwords too. A user with nopass cannot also have passwords, so nopass wins below.
        login.UnionWith(_oldLogins.Where(old => old.User == name).Select(old => old.Credential));
        return new AclUser(
            name, login.Contains(AclUser.NoPassword) ? AclUser.NoPassword : string.Join(' ', login), rules);
    }
}
