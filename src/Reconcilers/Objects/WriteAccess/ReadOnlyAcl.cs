namespace Slotwise.Reconcilers.Objects;

/// <summary>Revokes write permissions from client users. The operator's own users can still migrate keys.</summary>
public static class ReadOnlyAcl
{
    /// <summary>
    /// An ACL selector that marks a user as made read-only by the operator. Like the other selector constants, it omits
    /// the closing parenthesis.
    /// </summary>
    const string ReadOnlySelector = ReadOnlyMarker.ReadOnlySelector;

    /// <summary>
    /// An ACL selector used only as a marker: it shows that the user is read-only, with each write command of the
    /// modules denied individually.
    /// </summary>
    const string ModuleSelector = "(~slotwise-module-reads";

    /// <summary>An ACL selector that marks a user who may not even read, as the keys are partly restored.</summary>
    const string NoReadSelector = "(~slotwise-restoring";

    public static bool IsReadOnly(AclUser reported) => HasMarker(reported, ReadOnlySelector);

    public static bool DeniesReads(AclUser reported) => HasMarker(reported, NoReadSelector);

    /// <summary>
    /// Whether an ACL user, as a server reports it, has exactly the read and write restrictions that are recorded for
    /// the cluster.
    /// </summary>
    public static bool Matches(AclUser reported, WriteRecord record, ModuleStages modules) =>
        Credentials.IsSystemUser(reported)
        || (IsReadOnly(reported) == record.IsReadOnly
            && HasMarker(reported, ReadOnlyMarker.HandedOverSelector) == record.IsHandedOver
            && DeniesReads(reported) == record.DeniesReads
            && HasMarker(reported, ModuleSelector) == HasModules(record, modules));

    /// <summary>Whether the credentials Secret makes this user read-only.</summary>
    public static bool AppliesTo(AclUser user, V1Secret? secret) =>
        WriteRecord.Read(secret) is { IsReadOnly: true } && !Credentials.IsSystemUser(user);

    public static bool AppliesToModules(V1Secret? secret) =>
        WriteRecord.Read(secret) is { } record && HasModules(record, ModuleStages.Read(secret));

    /// <summary>
    /// Returns an ACL user with the rules that make it read-only on a running server. Many read commands of modules
    /// require full key access, so key patterns stay and modules' write commands are denied by name. Commands that
    /// define search indexes stay allowed, so that a standby cluster can build its indexes before it is promoted.
    /// </summary>
    /// <param name="moduleCommands">The commands of all modules on that server.</param>
    public static AclUser Apply(AclUser user, V1Secret? secret, IReadOnlyList<CommandInfo> moduleCommands)
    {
        if (!AppliesTo(user, secret))
        {
            return user;
        }

        var record = WriteRecord.Read(secret)!;
        var deniesReads = record.DeniesReads;
        var markers = MarkersOf(record, deniesReads);
        var indexing = moduleCommands
            .Where(one => !deniesReads && ModuleCommands.DefinesIndex(one.Name.ToUpperInvariant()))
            .ToList();
        var denied =
            moduleCommands.Except(indexing).Where(one => deniesReads || one.MayWrite).Select(one => $"-{one.Name}");
        var allowed = indexing.Where(user.MayCall).Select(one => $"+{one.Name}");
        return user.Deny(
            string.Join(' ', denied.Prepend(DenyRuleOf(deniesReads))),
            AppliesToModules(secret) ? [.. allowed, .. markers, $"{ModuleSelector})"] : markers);
    }

    /// <summary>
    /// Returns the users for the ACL file with which a server starts. The AOF is replayed with the default user's
    /// permissions (<see cref="AclUser.DisabledRules"/>), so that user keeps them and stays disabled until loading is
    /// done.
    /// </summary>
    public static IEnumerable<AclUser> UsersAtStartup(RedisClusterSpec spec, ClientUsers clients) =>
        from user in clients.Users
        select clients.Writes is not { StartsReadOnly: true } ? user
            : user.Name == AclUser.Default && (spec.Storage is not null || RedisConfig.IsAppendOnly(spec))
                ? user with { Rules = AclUser.DisabledRules }
                : MakeReadOnly(user, clients.Writes, clients.Modules);

    /// <summary>
    /// Returns the ACL rules that start.sh gives a read-only cluster's default user once the server has loaded its
    /// data. With an older start.sh, the user stays disabled until the operator sets them.
    /// </summary>
    public static string RulesAfterLoading(ClientUsers clients)
    {
        var rules = string.Join(' ', ["on resetkeys ~*", .. clients.Find(AclUser.Default)!.DenyRules]);
        return MakeReadOnly(new(AclUser.Default, "", rules), clients.Writes!, clients.Modules).Rules;
    }

    /// <summary>
    /// Makes a user read-only for the ACL file. With modules, key patterns become read-only too, as a module's commands
    /// need not be in @write and the file cannot name them.
    /// </summary>
    static AclUser MakeReadOnly(AclUser user, WriteRecord record, ModuleStages modules)
    {
        var deniesReads = record.StartsUnreadable;
        var words = HasModules(record, modules) && !deniesReads
            ? user.RuleTokens.Select(ToReadOnlyRule)
            : user.RuleTokens;
        return (user with { Rules = string.Join(' ', words) })
            .Deny(DenyRuleOf(deniesReads), MarkersOf(record, deniesReads));
    }

    static bool HasModules(WriteRecord record, ModuleStages modules) =>
        record.IsReadOnly && (record.HasVectorSets || modules != ModuleStages.None);

    static string DenyRuleOf(bool deniesReads) => deniesReads ? PartialRestoreMarker.DenyRules : "-@write";

    static string[] MarkersOf(WriteRecord record, bool deniesReads)
    {
        string?[] markers =
        [
            ReadOnlySelector,
            record.IsHandedOver ? ReadOnlyMarker.HandedOverSelector : null,
            deniesReads ? NoReadSelector : null,
        ];
        return [.. markers.OfType<string>().Select(marker => $"{marker})")];
    }

    static bool HasMarker(AclUser user, string marker) => user.RuleTokens.Any(word => word.TrimEnd(')') == marker);

    static string ToReadOnlyRule(string word)
    {
        var (start, rest) = word[0] == '(' ? ("(", word[1..]) : ("", word);
        var end = rest.EndsWith(')') ? ")" : "";
        return start + rest.Split('~', 2) switch
        {
            ["%W" or "%w", _] => $"-@write{end}",
            ["" or ['%', ..], var pattern] => $"%R~{pattern}",
            _ => rest.TrimEnd(')').Equals("allkeys", StringComparison.OrdinalIgnoreCase) ? $"%R~*{end}" : rest,
        };
    }
}
