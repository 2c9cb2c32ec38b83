namespace Slotwise.Reconcilers.Modules;

/// <summary>
/// Maps key types to modules. Redis does not report this, so a module is kept if a type may be its own.
/// </summary>
public static class ModuleTypes
{
    /// <summary>The name of Redis Search and of Valkey Search.</summary>
    public const string Search = "search";

    /// <summary>The length that servers require of a module type's name. No built-in type has this length.</summary>
    const int NameLength = 9;

    /// <summary>The modules bundled with the official images, and the key types that each defines.</summary>
    static readonly (string Module, string[] Types)[] Known =
    [
        ("ReJSON", ["ReJSON-RL"]),
        ("json", ["ReJSON-RL"]),
        ("bf", ["MBbloom--", "MBbloomCF", "CMSk-TYPE", "TopK-TYPE", "TDIS-TYPE", "bloomfltr"]),
        (Search, ["trietype0"]),
        ("timeseries", ["TSDB-TYPE"]),
        ("vectorset", ["vectorset"]),
    ];

    /// <summary>
    /// Returns the key types that these modules define. Only the modules of the official images are known.
    /// </summary>
    public static IEnumerable<string> Of(IEnumerable<string> modules) =>
        Known.Where(known => modules.Contains(known.Module)).SelectMany(known => known.Types);

    /// <summary>Guesses the module that a directive belongs to. Most start with their module's name.</summary>
    public static string ModuleOf(string directive) => directive.ToLowerInvariant().Split('.', '-')[0] switch
    {
        "ts" => "timeseries",
        "cf" => "bf",
        var prefix => prefix,
    };

    /// <summary>
    /// Whether a server can load a key of this type: it is built in, or one of the given module types.
    /// </summary>
    public static bool IsReadable(string type, IEnumerable<string> types) =>
        type.Length != NameLength || types.Contains(type);
}
