using System.Text.RegularExpressions;

namespace Slotwise.Data.Files;

/// <summary>Recognizes the file names that servers and their tools use. Names here have no folder.</summary>
static partial class FileNames
{
    public const string ManifestSuffix = ".manifest";
    public const string NodesConf = "nodes.conf";
    public const string NodesJson = "nodes.json";

    /// <summary>Strips a gzip, zstd or lz4 extension.</summary>
    public static string Uncompressed(string name) => CompressionSuffix().Replace(name, "");

    public static bool IsDump(string name) => Uncompressed(name).EndsWith(".rdb", StringComparison.OrdinalIgnoreCase);

    public static bool IsAof(string name) => Uncompressed(name).EndsWith(".aof", StringComparison.OrdinalIgnoreCase);

    public static bool IsManifest(string name) => name.EndsWith(ManifestSuffix, StringComparison.Ordinal);

    /// <summary>Whether a server with the default settings would load it.</summary>
    public static bool IsDefaultName(string name) =>
        Uncompressed(name) is "dump.rdb" or "appendonly.aof" or "appendonly.aof.manifest";

    /// <summary>Whether it is a server's temporary file, or metadata that macOS adds to archives.</summary>
    public static bool IsJunk(string name) => Junk().IsMatch(name);

    public static bool IsBackupFile(string name) => BackupFile().IsMatch(name);

    /// <summary>Whether it is an archive, including formats that Slotwise cannot extract.</summary>
    public static bool IsArchive(string name) => Archive().IsMatch(Uncompressed(name));

    public static bool MayHoldKeys(string name) => DataFile().IsMatch(name) || IsArchive(name);

    /// <summary>Returns the manifest name for an AOF base or incremental part; null for any other name.</summary>
    public static string? ManifestOf(string name) =>
        Part().Match(Uncompressed(name)) is { Success: true } part ? part.Groups[1].Value + ManifestSuffix : null;

    [GeneratedRegex(@"\.(gz|zst|lz4)\z")]
    private static partial Regex CompressionSuffix();

    [GeneratedRegex(@"^(\._|temp-([\d.]+\.rdb|rewriteaof.*|.*\.(incr|manifest))\z)")]
    private static partial Regex Junk();

    [GeneratedRegex(@"^shard-\d+\.rdb\.zst")]
    private static partial Regex BackupFile();

    [GeneratedRegex(@"\.(tar|t[gx]z|tbz2?|zip|7z|rar|(tar|rdb|aof)\.(bz2|xz))\z", RegexOptions.IgnoreCase)]
    private static partial Regex Archive();

    [GeneratedRegex(@"\.(rdb|aof|tar|tgz|zip)\b")]
    private static partial Regex DataFile();

    [GeneratedRegex(@"^(.+)\.\d+\.(base\.(rdb|aof)|incr\.aof)\z")]
    private static partial Regex Part();
}
