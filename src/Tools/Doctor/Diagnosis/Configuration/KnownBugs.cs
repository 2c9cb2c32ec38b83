namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>A known bug in some Redis or Valkey releases.</summary>
/// <param name="IsValkey">True for Valkey, false for Redis.</param>
/// <param name="Since">The first release that is known to have it.</param>
/// <param name="Fixes">The first fixed release of each release line, in ascending order.</param>
/// <param name="Effect">What it does.</param>
/// <param name="Source">The CVE, or the pull request that the release notes of the fix name.</param>
public sealed record KnownBug(bool IsValkey, string Since, IReadOnlyList<string> Fixes, string Effect, string Source)
{
    /// <summary>
    /// Whether it is a CVE. These need an attacker, and distributions may patch them without changing the version.
    /// </summary>
    public bool IsAdvisory => Source.StartsWith("CVE-", StringComparison.Ordinal);

    /// <summary>Whether the bug affects only servers that run with <c>io-threads</c>.</summary>
    public bool NeedsIoThreads { get; init; }

    /// <summary>Returns the nearest fixed release, or null if the version is not affected.</summary>
    public Version? FixFor(Version version)
    {
        var fix = Fixes.Select(Version.Parse).FirstOrDefault(fix => fix >= new Version(version.Major, version.Minor));
        return version >= Version.Parse(Since) && version < fix ? fix : null;
    }
}

/// <summary>
/// Bugs that crash a cluster's servers, lose keys, break slot moves or let a client run code, from the release notes of
/// Redis and Valkey and from CVE records. It is a selection; docs/cli.md lists it.
/// </summary>
public static class KnownBugs
{
    public static IReadOnlyList<KnownBug> All { get; } =
    [
        Redis("7.0.0", ["7.0.5"], "a replica can crash in a manual failover", "redis #11263"),
        Redis("7.0.0", ["7.0.5"], "a server can crash when a key expires while its slot moves", "redis #11176"),
        Redis("7.0.0", ["7.0.13"], "a slot that was moved can go back at the next failover", "redis #12344"),
        Redis("7.2.0", ["7.2.3"], "a server can crash after a server was removed", "redis #12702"),
        Redis("7.2.0", ["7.2.4"], "cluster commands can crash a server beside Redis 7.0", "redis #12805"),
        Redis("7.2.0", ["7.2.6"], "a server can crash in cluster mode", "redis #13315"),
        Redis(
            "7.0.0",
            ["7.2.11", "7.4.6", "8.0.4", "8.2.2"],
            "a client that may run Lua scripts can run code in the server",
            "CVE-2025-49844"),
        Valkey("7.2.0", ["7.2.7"], "the append-only file can stay off after data was loaded", "valkey #1001"),
        Valkey("7.2.0", ["7.2.7"], "a replica can miss the new address of its master", "valkey #965"),
        Valkey("9.0.0", ["9.0.5"], "a server can crash when it starts to import slots", "valkey #3283"),
        Valkey(
            "9.0.5",
            ["9.0.6", "9.1.2"],
            "with io-threads, the migration of slots that take writes fails, so slots move key by key",
            "valkey #4104") with { NeedsIoThreads = true },
        Valkey(
            "9.1.0",
            ["9.1.2"],
            "an append-only file that ends within a transaction can lose later writes",
            "valkey #4342"),
        Valkey(
            "8.0.0",
            ["8.0.10", "8.1.9", "9.0.5", "9.1.1"],
            "a corrupt dump of a stream can run code in the server",
            "CVE-2026-63639"),
        Valkey(
            "7.2.0",
            ["7.2.16", "8.0.13", "8.1.12", "9.0.8", "9.1.4"],
            "the eviction of a client can make the server use freed memory",
            "CVE-2026-130822"),
    ];

    static KnownBug Redis(string since, string[] fixes, string effect, string source) =>
        new(IsValkey: false, since, fixes, effect, source);

    static KnownBug Valkey(string since, string[] fixes, string effect, string source) =>
        new(IsValkey: true, since, fixes, effect, source);
}
