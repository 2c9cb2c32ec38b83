namespace Slotwise.Reconcilers.Modules;

/// <summary>Which module a type of keys belongs to. No command tells, so a type in doubt counts as needed.</summary>
public static class ModuleTypes
{
    /// <summary>The name of Redis Search and of Valkey Search.</summary>
    public const string Search = "search";

    /// <summary>Servers demand this length of a module's type. None of their own types has it.</summary>
    const int NameLength = 9;

    /// <summary>The modules of the official images.</summary>
    static readonly (string Module, string[] Types)[] Known =
    [
        ("ReJSON", ["ReJSON-RL"]),
        ("json", ["ReJSON-RL"]),
        ("bf", ["MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE", "bloomfltr"]),
        (Search, ["trietype0"]),
        ("timeseries", ["TSDB-TYPE"]),
        ("vectorset", ["vectorset"]),
    ];

    /// <summary>The types of the official modules among these.</summary>
    public static IEnumerable<string> Of(IEnumerable<string> modules) =>
        Known.Where(known => modules.Contains(known.Module)).SelectMany(known => known.Types);

    /// <summary>The module that a directive would belong to. Most begin with the name of their module.</summary>
    public static string ModuleOf(string directive) => directive.ToLowerInvariant().Split('.', '-')[0] switch
    {
        "ts" => "timeseries",
        "cf" => "bf",
        var prefix => prefix,
    };

    /// <summary>Whether a server can load a key of this type with modules that have the given types.</summary>
    public static bool IsReadable(string type, IEnumerable<string> types) =>
        type.Length != NameLength || types.Contains(type);
}
