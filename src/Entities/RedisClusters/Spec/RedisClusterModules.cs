namespace Slotwise.Entities;

/// <summary>The modules that every server loads. A module is identified by its file name.</summary>
public sealed record RedisClusterModules
{
    /// <summary>
    /// Loads the modules bundled with the image, as its entrypoint would: those in /usr/local/lib/redis/modules
    /// (redis:8) and /usr/lib/valkey (valkey-bundle).
    /// </summary>
    public bool FromImage { get; init; }

    /// <summary>
    /// Modules to load, in this order, after those of the image. An entry replaces the image's module with the same
    /// file name: use this to pass it arguments.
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
    /// The module's arguments, one word each, without spaces, quotes, backslashes or $. Anyone who can read pods can
    /// see them.
    /// </summary>
    [MaxEntries(32)]
    [AtomicList]
    public IReadOnlyList<string> Args { get; init => field = value ?? []; } = [];

    /// <summary>
    /// The module's key types, as TYPE returns them. Keys of these types do not block the removal of another module.
    /// The modules of the official images need no entry.
    /// </summary>
    [MaxEntries(16)]
    [AtomicList]
    public IReadOnlyList<string> DataTypes { get; init => field = value ?? []; } = [];
}
