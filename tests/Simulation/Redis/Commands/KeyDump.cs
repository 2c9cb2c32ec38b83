using System.Globalization;
using Slotwise.Simulation.Redis.Data;

namespace Slotwise.Simulation.Redis.Commands;

/// <summary>What DUMP prints of a value and RESTORE takes.</summary>
static class KeyDump
{
    public static string Of(StoredValue value) => string.Create(CultureInfo.InvariantCulture, $"{value.Size}:{value.Text}");

    /// <summary>The payload that MIGRATE sends. Like a real one, it names the sender's RDB version.</summary>
    public static string Of(StoredValue value, int format) => string.Create(CultureInfo.InvariantCulture, $"v{format}/{Of(value)}");

    /// <summary>The RDB version of a payload; 0, which every server reads, if it names none.</summary>
    public static int FormatOf(string dump) =>
        dump.StartsWith('v') ? int.Parse(dump[1..dump.IndexOf('/', StringComparison.Ordinal)], CultureInfo.InvariantCulture) : 0;

    public static StoredValue Read(string payload)
    {
        var dump = payload.StartsWith('v') ? payload[(payload.IndexOf('/', StringComparison.Ordinal) + 1)..] : payload;
        var colon = dump.IndexOf(':', StringComparison.Ordinal);
        return new StoredValue(dump[(colon + 1)..], long.Parse(dump[..colon], CultureInfo.InvariantCulture));
    }
}
