using Slotwise.Data.Rdb;

namespace Slotwise.Data.Replays;

/// <summary>Writes the one append-only file that a temporary server loads.</summary>
sealed class ReplayFile
{
    readonly Stream _to;
    readonly RdbVersion _version;
    readonly CommandFilter _commands;
    bool _hasParts;

    /// <param name="version">The server's.</param>
    public ReplayFile(Stream to, RdbVersion version)
    {
        _to = to;
        _version = version;
        _commands = new CommandFilter(to)
        {
            OnEmptiedSlots = () => NeedsClusterMode = true,
            OnUntimed = Doubts.AddUntimed,
        };
    }

    public bool NeedsClusterMode { get; private set; }

    /// <inheritdoc cref="CommandFilter.ModuleData"/>
    public SortedSet<string> ModuleData => _commands.ModuleData;

    public DoubtfulKeys Doubts { get; } = new(KeyChoice.None);

    /// <summary>Of all that was added.</summary>
    public ulong Checksum { get; private set; }

    /// <summary>Adds commands that begin in database 0. The first part may have an RDB file before those.</summary>
    /// <returns>How many commands the part has.</returns>
    public long Add(Stream part)
    {
        var input = new RdbInput(part) { IsAppendOnly = true };
        if (!_hasParts && RdbVersion.Of(input.Peek(RdbVersion.HeaderLength)) is not null)
        {
            using var reader = new RdbReader(input);
            reader.OnModuleData = id => ModuleData.Add(RdbValues.NameOfModule(id));
            RdbConversion.Copy(reader, _version, _to);
        }

        _hasParts = true;
        _to.WriteCommand("SELECT", "0");
        var count = _commands.Add(input);
        Checksum = (Checksum * 31) + input.ChecksumSoFar();
        return count;
    }

    /// <summary>The server saves and ends while it still loads. So no key expires, and it never serves.</summary>
    public void End()
    {
        _to.WriteCommand("SAVE");
        _to.WriteCommand("SHUTDOWN", "NOSAVE", "NOW");
    }
}
