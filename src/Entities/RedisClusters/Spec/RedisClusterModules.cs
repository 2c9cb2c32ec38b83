namespace Slotwise.Entities;

/// <summary>The modules that every server loads. A module is known by the name of its file.</summary>
public sealed record RedisClusterModules
{
    /// <summary>
    /// Loads the modules that the image brings, as its entrypoint would: those in /usr/local/lib/redis/modules
    /// (redis:8) and /usr/lib/valkey (valkey-bundle).
    /// </summary>
    public bool FromImage { get; init; }

    /// <summary>
    /// Modules to load, in this order and after those of the image. An entry replaces the image's module with the same
    /// file name, and so gives that module arguments.
    /// </summary>
    [MaxEntries(16)]
    [AtomicList]
    public IReadOnlyList<RedisClusterModule> Load { get; init => field = value ?? []; } = [];
}

/// <summary>A module with its arguments.</summary>
public sealed record RedisClusterModule
{
    /// <summary>The absolute path of the module's file, in the image or on a volume of podTemplate.</summary>
    [StringLength(200, MinimumLength = 1)]
    public required string Path { get; init; }

    /// <summary>
    /// The module's arguments, one word each: without spaces, quotes, backslashes and $. Everybody who may read pods
    /// can read them.
    /// </summary>
    [MaxEntries(32)]
    [AtomicList]
    public IReadOnlyList<string> Args { get; init => field = value ?? []; } = [];

    /// <summary>
    /// What TYPE answers for the module's keys. Such keys then do not keep another module from being removed. The
    /// modules of the official images need no entry.
    /// </summary>
    [MaxEntries(16)]
    [AtomicList]
    public IReadOnlyList<string> DataTypes { get; init => field = value ?? []; } = [];
}
