using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Redis.Data;

/// <summary>
/// An append-only file with appendfsync everysec: what was written outlives the process, and what is at least a second old the host, too.
/// </summary>
public sealed class AppendOnlyFile
{
    /// <summary>Its name on the volume.</summary>
    public const string Name = "appendonlydir";

    static readonly TimeSpan SyncInterval = TimeSpan.FromSeconds(1);

    TimeSpan _syncedAt = TimeSpan.MinValue;
    Keyspace _synced = Keyspace.Empty;

    /// <summary>When it was last written to.</summary>
    public TimeSpan WrittenAt { get; private set; }

    /// <summary>What a server that reads it has then.</summary>
    public Keyspace Keys { get; private set; } = Keyspace.Empty;

    /// <summary>What a volume has; null where it has none.</summary>
    public static AppendOnlyFile? Read(Volume volume) => volume.Read(Name) as AppendOnlyFile;

    /// <summary>The format of its base, which only who writes all of it anew changes.</summary>
    public int Format { get; private set; }

    /// <summary>Whether it ends in zeros, which no server reads past (redis #5177).</summary>
    public bool HasDamagedEnd { get; set; }

    /// <summary>Whether a full volume has left zeros between two commands. No server reads past these either.</summary>
    public bool HasHole { get; set; }

    internal void Write(Keyspace keys, TimeSpan now)
    {
        if (now - SyncInterval >= _syncedAt)
        {
            _synced = Keys;
            _syncedAt = now;
        }

        Keys = keys;
        WrittenAt = now;
    }

    internal void Rewrite(Keyspace keys, int format, TimeSpan now)
    {
        HasDamagedEnd = false;
        HasHole = false;
        Format = format;
        Keys = keys;
        _synced = keys;
        _syncedAt = now;
        WrittenAt = now;
    }

    internal void LosePower(TimeSpan now)
    {
        if (now - SyncInterval >= WrittenAt)
        {
            return;
        }

        // The file system may have stored the new length of the file, and not its data. The moment decides.
        HasDamagedEnd = now.Milliseconds % 2 == 1;
        Keys = _synced;
        WrittenAt = _syncedAt > TimeSpan.MinValue ? _syncedAt : TimeSpan.Zero;
    }
}
