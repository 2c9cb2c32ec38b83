using Slotwise.Data.Rdb;

namespace Slotwise.Data.Replays;

/// <summary>Writes the one append-only file that a temporary server loads.</summary>
sealed class ReplayFile
{
    readonly Stream _to;
    readonly RdbVersion _version;
    readonly CommandFilter _commands;
    bool _hasParts;

    /// <param name="version">The RDB version of the temporary server that will load this file.</param>
    public ReplayFile(Stream to, RdbVersion version)
    {
        _to = to;
        _version = version;
        _commands = new CommandFilter(to)
        {
            OnEmptiedSlots = () => NeedsClusterMode = true,
            OnUntimed = Uncertain.AddUntimed,
        };
    }

    public bool NeedsClusterMode { get; private set; }

    /// <summary>The modules whose data outside of keys, such as search indexes, was skipped.</summary>
    public SortedSet<string> ModuleData => _commands.ModuleData;

    public UncertainKeys Uncertain { get; } = new(KeyChoice.None);

    /// <summary>The combined checksum of all input files (the parts of an AOF) that were appended so far.</summary>
    public ulong Checksum { get; private set; }

    /// <summary>Appends one file of an AOF, which starts in database 0. The first may have an RDB preamble.</summary>
    /// <returns>The number of commands in the part.</returns>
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

    /// <summary>
    /// Appends SAVE and SHUTDOWN, so that the server that loads this AOF writes an RDB file and exits while still
    /// loading. It thus expires no key and never serves clients.
    /// </summary>
    public void SaveAndExit()
    {
        _to.WriteCommand("SAVE");
        _to.WriteCommand("SHUTDOWN", "NOSAVE", "NOW");
    }
}
