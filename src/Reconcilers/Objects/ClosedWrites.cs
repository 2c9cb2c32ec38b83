namespace Slotwise.Reconcilers.Objects;

/// <summary>Revokes write permissions from client users. The operator's own users can still migrate keys.</summary>
public static class ClosedWrites
{
    /// <summary>An ACL selector that marks a user as read-only. All markers lack their closing bracket.</summary>
    const string Mark = ReadOnlyMarker.ReadOnlySelector;

    /// <summary>An ACL selector that marks a user for whom modules' write commands are denied by name.</summary>
    const string ModuleMark = "(~slotwise-module-reads";

    /// <summary>An ACL selector that marks a user who may not even read, as the keys are partly restored.</summary>
    const string HiddenMark = "(~slotwise-restoring";

    public static bool Holds(AclUser reported) => Has(reported, Mark);

    public static bool HidesKeys(AclUser reported) => Has(reported, HiddenMark);

    /// <summary>Whether the user that a server reports is restricted exactly as the record requires.</summary>
    public static bool Fit(AclUser reported, WriteRecord record, ModuleStages modules) =>
        Credentials.IsOwn(reported)
        || (Holds(reported) == record.IsReadOnly
            && Has(reported, ReadOnlyMarker.HandedOverSelector) == record.IsHandedOver
            && HidesKeys(reported) == record.HidesKeys
            && Has(reported, ModuleMark) == HasModules(record, modules));

    /// <summary>Whether the credentials Secret makes this user read-only.</summary>
    public static bool Concern(AclUser user, V1Secret? secret) =>
        WriteRecord.Read(secret) is { IsReadOnly: true } && !Credentials.IsOwn(user);

    public static bool ConcernModules(V1Secret? secret) =>
        WriteRecord.Read(secret) is { } record && HasModules(record, ModuleStages.Read(secret));

    /// <summary>
    /// Returns the user with the restrictions for a running server. Many read commands of modules require full key
    /// access, so key patterns stay and modules' write commands are denied by name. Indexes can be built before a
    /// promotion.
    /// </summary>
    /// <param name="ofModules">The commands of all modules on that server.</param>
    public static AclUser Apply(AclUser user, V1Secret? secret, IReadOnlyList<CommandInfo> ofModules)
    {
        if (!Concern(user, secret))
        {
            return user;
        }

        var record = WriteRecord.Read(secret)!;
        var hides = record.HidesKeys;
        var marks = MarksOf(record, hides);
        var indexing =
            ofModules.Where(one => !hides && ModuleCommands.DefinesIndex(one.Name.ToUpperInvariant())).ToList();
        var denied = ofModules.Except(indexing).Where(one => hides || one.MayWrite).Select(one => $"-{one.Name}");
        var allowed = indexing.Where(user.MayCall).Select(one => $"+{one.Name}");
        return user.Deny(
            string.Join(' ', denied.Prepend(DenialOf(hides))),
            ConcernModules(secret) ? [.. allowed, .. marks, $"{ModuleMark})"] : marks);
    }

    /// <summary>
    /// Returns the users for the ACL file with which a server starts. The AOF is replayed with the default user's
    /// permissions (<see cref="AclUser.SwitchedOff"/>), so that user keeps them and stays disabled until loading is
    /// done.
    /// </summary>
    public static IEnumerable<AclUser> AtStart(RedisClusterSpec spec, ClientUsers clients) =>
        from user in clients.Users
        select clients.Writes is not { StartsClosed: true } ? user
            : user.Name == AclUser.Default && (spec.Storage is not null || RedisConfig.IsAppendOnly(spec))
                ? user with { Rules = AclUser.SwitchedOff }
                : Close(user, clients.Writes, clients.Modules);

    /// <summary>
    /// Returns the rules that start.sh gives the default user after loading. With older scripts, the user stays
    /// disabled until the operator sets them.
    /// </summary>
    public static string AfterLoading(ClientUsers clients)
    {
        var rules = string.Join(' ', ["on resetkeys ~*", .. clients.Find(AclUser.Default)!.Denials]);
        return Close(new(AclUser.Default, "", rules), clients.Writes!, clients.Modules).Rules;
    }

    /// <summary>
    /// Makes a user read-only for the ACL file. With modules, key patterns become read-only too, as a module's commands
    /// need not be in @write and the file cannot name them.
    /// </summary>
    static AclUser Close(AclUser user, WriteRecord record, ModuleStages modules)
    {
        var hides = record.StartsHidden;
        var words = HasModules(record, modules) && !hides ? user.RuleWords.Select(ForReading) : user.RuleWords;
        return (user with { Rules = string.Join(' ', words) }).Deny(DenialOf(hides), MarksOf(record, hides));
    }

    static bool HasModules(WriteRecord record, ModuleStages modules) =>
        record.IsReadOnly && (record.HasVectorSets || modules != ModuleStages.None);

    static string DenialOf(bool hides) => hides ? HalfMark.Denial : "-@write";

    static string[] MarksOf(WriteRecord record, bool hides)
    {
        string?[] marks = [Mark, record.IsHandedOver ? ReadOnlyMarker.HandedOverSelector : null, hides ? HiddenMark : null];
        return [.. marks.OfType<string>().Select(mark => $"{mark})")];
    }

    static bool Has(AclUser user, string mark) => user.RuleWords.Any(word => word.TrimEnd(')') == mark);

    static string ForReading(string word)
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
