namespace Slotwise.EndToEnd.Scaling;

/// <summary>A fault that strikes a party of a slot move.</summary>
/// <param name="UsesJobs">Whether the slots move in migration jobs, or else key by key.</param>
sealed record MoveCase(string Image, bool UsesJobs, Party Party, Fault Fault)
{
    /// <summary>The number of faults is odd for each party, so every fault meets a scale-out and a scale-in.</summary>
    public static IEnumerable<MoveCase> All(string image, bool usesJobs) =>
    [
        .. from party in Enum.GetValues<Party>()
           from fault in (Fault[])[Fault.Kill, Fault.Cut, Fault.Freeze]
           select new MoveCase(image, usesJobs, party, fault),
        new(image, usesJobs, Party.Source, Fault.LateKill),
    ];

    public override string ToString() =>
        $"{Image.Split('/')[^1]}/{(UsesJobs ? "job" : "keys")}/{Party}-{Fault}".ToLowerInvariant();
}

enum Party
{
    Source,
    Target,
    SourceReplica,
    TargetReplica,
}

enum Fault
{
    Kill,
    Cut,
    Freeze,

    /// <summary>The server is killed once slots have left it, before its replica has replicated that.</summary>
    LateKill,
}
