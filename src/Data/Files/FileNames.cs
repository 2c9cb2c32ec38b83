using System.Text.RegularExpressions;

namespace Slotwise.Data.Files;

/// <summary>Recognizes the file names that servers and their tools use. Names here have no folder.</summary>
static partial class FileNames
{
    public const string ManifestEnding = ".manifest";
    public const string NodesConf = "nodes.conf";
    public const string NodesJson = "nodes.json";

    /// <summary>Strips a gzip, zstd or lz4 extension.</summary>
    public static string Plain(string name) => Packed().Replace(name, "");

    public static bool IsDump(string name) => Plain(name).EndsWith(".rdb", StringComparison.OrdinalIgnoreCase);

    public static bool IsAof(string name) => Plain(name).EndsWith(".aof", StringComparison.OrdinalIgnoreCase);

    public static bool IsManifest(string name) => name.EndsWith(ManifestEnding, StringComparison.Ordinal);

    /// <summary>Whether a server with the default settings would load it.</summary>
    public static bool IsUsual(string name) =>
        Plain(name) is "dump.rdb" or "appendonly.aof" or "appendonly.aof.manifest";

    /// <summary>Whether it is a server's temporary file, or metadata that macOS adds to archives.</summary>
    public static bool IsLitter(string name) => Litter().IsMatch(name);

    public static bool IsOfBackup(string name) => OfBackup().IsMatch(name);

    /// <summary>Whether it is an archive, including formats that Slotwise cannot extract.</summary>
    public static bool IsArchive(string name) => Archive().IsMatch(Plain(name));

    public static bool MayHoldKeys(string name) => OfKeys().IsMatch(name) || IsArchive(name);

    /// <summary>Returns the manifest name for an AOF base or incremental part; null for any other name.</summary>
    public static string? ManifestOf(string name) =>
        Part().Match(Plain(name)) is { Success: true } part ? part.Groups[1].Value + ManifestEnding : null;

    [GeneratedRegex(@"\.(gz|zst|lz4)\z")]
    private static partial Regex Packed();

    [GeneratedRegex(@"^(\._|temp-([\d.]+\.rdb|rewriteaof.*|.*\.(incr|manifest))\z)")]
    private static partial Regex Litter();

    [GeneratedRegex(@"^shard-\d+\.rdb\.zst")]
    private static partial Regex OfBackup();

    [GeneratedRegex(@"\.(tar|t[gx]z|tbz2?|zip|7z|rar|(tar|rdb|aof)\.(bz2|xz))\z", RegexOptions.IgnoreCase)]
    private static partial Regex Archive();

    [GeneratedRegex(@"\.(rdb|aof|tar|tgz|zip)\b")]
    private static partial Regex OfKeys();

    [GeneratedRegex(@"^(.+)\.\d+\.(base\.(rdb|aof)|incr\.aof)\z")]
    private static partial Regex Part();
}
