namespace Slotwise.Reconcilers.State;

/// <summary>What a server must use for a known bug to affect it.</summary>
public enum BugTrigger
{
    Always,
    IoThreads,

    /// <summary>TLS, with more than 1,024 open connections.</summary>
    TlsConnections,

    /// <summary>Keys that are copied to or from a server of another version.</summary>
    OtherVersions,
    Defragmentation,
    DefragmentationOfFieldTtls,
    DefragmentationOfModules,
}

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

    public BugTrigger Trigger { get; init; }

    /// <summary>Whether <c>activedefrag</c> would expose a server of an affected version to this bug.</summary>
    /// <param name="info">The server's INFO, with the sections keyspace and modules.</param>
    public bool ForbidsDefragmentation(RedisInfo info) => Trigger switch
    {
        BugTrigger.Defragmentation => true,
        BugTrigger.DefragmentationOfFieldTtls => info.Number("db0", "subexpiry") > 0,
        BugTrigger.DefragmentationOfModules => info.Modules.Any(),
        _ => false,
    };

    /// <summary>Returns the nearest fixed release, or null if the server's version is not affected.</summary>
    public Version? FixFor(RedisInfo info)
    {
        if (info.IsValkey != IsValkey || !Version.TryParse(info.ValkeyVersion ?? info.RedisVersion, out var version))
        {
            return null;
        }

        var fix = Fixes.Select(Version.Parse).FirstOrDefault(fix => fix >= new Version(version.Major, version.Minor));
        return version >= Version.Parse(Since) && version < fix ? fix : null;
    }
}

/// <summary>
/// Bugs that crash a cluster's servers, lose keys, break slot moves or let a client run code, from the release notes of
/// Redis and Valkey and from CVE records. It is a selection; docs/cli.md lists it. The doctor reports these bugs,
/// and the memory guard avoids those of defragmentation.
/// </summary>
public static class KnownBugs
{
    const string ListpackEffect =
        "a full sync or a restore between this and another version can fail on an element of 16,378 bytes";

    public static IReadOnlyList<KnownBug> All { get; } =
    [
        Redis("7.0.0", ["7.0.5"], "a replica can crash in a manual failover", "redis #11263"),
        Redis("7.0.0", ["7.0.5"], "a server can crash when a key expires while its slot moves", "redis #11176"),
        Redis("7.0.0", ["7.0.13"], "a slot that was moved can go back at the next failover", "redis #12344"),
        Redis("7.2.0", ["7.2.3"], "a server can crash after a server was removed", "redis #12702"),
        Redis("7.2.0", ["7.2.4"], "cluster commands can crash a server beside Redis 7.0", "redis #12805"),
        Redis("7.2.0", ["7.2.6"], "activedefrag can crash a server after an asynchronous flush", "redis #13315")
            with { Trigger = BugTrigger.Defragmentation },
        Redis("7.0.0", ["7.2.8", "7.4.2"], "activedefrag can crash a server that has keys of modules", "redis #13627")
            with { Trigger = BugTrigger.DefragmentationOfModules },
        Redis(
            "7.4.0",
            ["7.4.6", "8.0.4", "8.2.2"],
            "activedefrag can crash a server that has cached scripts or subscribers",
            "redis #14319, #14330") with { Trigger = BugTrigger.Defragmentation },
        Redis("8.2.0", ["8.2.2"], "activedefrag can crash a server that has streams or field TTLs", "redis #14323")
            with { Trigger = BugTrigger.Defragmentation },
        Redis("8.2.0", ["8.12.0"], "activedefrag can crash a server while hash fields expire", "redis #15950")
            with { Trigger = BugTrigger.DefragmentationOfFieldTtls },
        Redis(
            "8.0.0",
            ["8.2.12", "8.4.9", "8.6.9", "8.8.5", "8.10.4", "8.12.1"],
            "with TLS and more than 1,024 connections, a client can hang in the handshake",
            "redis #16307") with { Trigger = BugTrigger.TlsConnections },
        Redis("8.8.0", ["8.8.5", "8.10.4"], ListpackEffect, "redis #16099") with { Trigger = BugTrigger.OtherVersions },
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
            "valkey #4104") with { Trigger = BugTrigger.IoThreads },
        Valkey("7.2.0", ["7.2.9"], "activedefrag can crash a server after an asynchronous flush", "valkey #1873")
            with { Trigger = BugTrigger.Defragmentation },
        Valkey(
            "8.0.0",
            ["8.0.13", "8.1.12", "9.0.8", "9.1.4"],
            "activedefrag can crash a server in an asynchronous flush or a full sync",
            "valkey #4968") with { Trigger = BugTrigger.Defragmentation },
        Valkey(
            "9.0.0",
            ["9.0.8", "9.1.4"],
            "activedefrag can crash a server when a hash replaces a large collection",
            "valkey #5164") with { Trigger = BugTrigger.Defragmentation },
        Valkey(
            "9.0.0",
            ["9.0.9", "9.1.5", "9.2.2"],
            "activedefrag can crash a server while a subscriber has unread replies",
            "valkey #4971") with { Trigger = BugTrigger.Defragmentation },
        Valkey("9.1.0", ["9.1.3"], ListpackEffect, "valkey #4819") with { Trigger = BugTrigger.OtherVersions },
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

    /// <summary>Returns a bug by which <c>activedefrag</c> could crash this server; null if none is known.</summary>
    public static KnownBug? FindDefragmentationCrash(RedisInfo info) =>
        All.FirstOrDefault(bug => bug.ForbidsDefragmentation(info) && bug.FixFor(info) is not null);

    static KnownBug Redis(string since, string[] fixes, string effect, string source) =>
        new(IsValkey: false, since, fixes, effect, source);

    static KnownBug Valkey(string since, string[] fixes, string effect, string source) =>
        new(IsValkey: true, since, fixes, effect, source);
}
