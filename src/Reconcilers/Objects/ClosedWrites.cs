namespace Slotwise.Reconcilers.Objects;

/// <summary>Takes the right to write from the users of clients. The operator's own users go on moving keys.</summary>
public static class ClosedWrites
{
    const string Mark = WriteBar.ReadOnlyMark;

    /// <summary>Marks a user to whom the writing commands of modules are denied by name.</summary>
    const string ModuleMark = "(~slotwise-module-reads";

    /// <summary>Marks a user who may not read either, as the keys are half a restore.</summary>
    const string HiddenMark = "(~slotwise-restoring";

    public static bool Holds(AclUser reported) => Has(reported, Mark);

    public static bool HidesKeys(AclUser reported) => Has(reported, HiddenMark);

    /// <summary>Whether a server has closed the user exactly as the record says.</summary>
    public static bool Fit(AclUser reported, WriteRecord record, ModuleStages modules) =>
        Credentials.IsOwn(reported)
        || (Holds(reported) == record.IsReadOnly
            && Has(reported, WriteBar.HandedOverMark) == record.IsHandedOver
            && HidesKeys(reported) == record.HidesKeys
            && Has(reported, ModuleMark) == HasModules(record, modules));

    /// <summary>Whether the Secret with the credentials closes this user.</summary>
    public static bool Concern(AclUser user, V1Secret? secret) =>
        WriteRecord.Read(secret) is { IsReadOnly: true } && !Credentials.IsOwn(user);

    public static bool ConcernModules(V1Secret? secret) =>
        WriteRecord.Read(secret) is { } record && HasModules(record, ModuleStages.Read(secret));

    /// <summary>
    /// The user as a running server should have it. Many reads of modules demand full access to their keys, so the keys
    /// stay open, and the modules' writes are denied by name. Indexes can still be built before a promotion.
    /// </summary>
    /// <param name="ofModules">The commands of all modules of that server.</param>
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
    /// The users with which a server starts. An append-only file is replayed with the rights of the user default
    /// (<see cref="AclUser.SwitchedOff"/>), so that user stays off until the file is loaded.
    /// </summary>
    public static IEnumerable<AclUser> AtStart(RedisClusterSpec spec, ClientUsers clients) =>
        from user in clients.Users
        select clients.Writes is not { StartsClosed: true } ? user
            : user.Name == AclUser.Default && (spec.Storage is not null || RedisConfig.IsAppendOnly(spec))
                ? user with { Rules = AclUser.SwitchedOff }
                : Close(user, clients.Writes, clients.Modules);

    /// <summary>What start.sh then gives that user. Under earlier scripts, the user waits for the operator.</summary>
    public static string AfterLoading(ClientUsers clients)
    {
        var rules = string.Join(' ', ["on resetkeys ~*", .. clients.Find(AclUser.Default)!.Denials]);
        return Close(new(AclUser.Default, "", rules), clients.Writes!, clients.Modules).Rules;
    }

    /// <summary>A file cannot name a module's commands, which need no category. So keys close too.</summary>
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
        string?[] marks = [Mark, record.IsHandedOver ? WriteBar.HandedOverMark : null, hides ? HiddenMark : null];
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
