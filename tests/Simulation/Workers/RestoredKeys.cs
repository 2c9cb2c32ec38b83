using Slotwise.Redis;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Workers;

/// <summary>
/// The keys that a RedisRestore is about. They share a slot, so every server has some moment of them.
/// </summary>
static class RestoredKeys
{
    public const string Damaged = "damaged";
    public const string OfSource = "of the source";

    public static readonly int Slot = SlotHash.Of("undo");

    /// <summary>The mistake has deleted the first, changed the next two, and added the last.</summary>
    static readonly string[] Names = [.. Enumerable.Range(0, 4).Select(number => $"{{undo}}{number}")];

    static readonly string?[] BeforeRestore = [null, Damaged, Damaged, Damaged];
    static readonly string?[] AfterMissing = [OfSource, Damaged, Damaged, Damaged];
    static readonly string?[] AfterExact = [OfSource, OfSource, OfSource, null];

    /// <summary>Whether the keys are those of a finished restore. Missing may have found no damaged key.</summary>
    public static bool AreRestored(ServerProcess server, bool isExact) =>
        isExact ? Read(server).SequenceEqual(AfterExact) : !Read(server).SkipLast(1).Contains(null);

    /// <summary>Whether some keys are restored, and others still to come.</summary>
    public static bool AreMixed(ServerProcess server) => Read(server) is var values
        && values.Any(value => value is not null)
        && !values.SequenceEqual(BeforeRestore) && !values.SequenceEqual(AfterMissing)
            && !values.SequenceEqual(AfterExact);

    public static void Damage(ServerProcess master) => Write(master, BeforeRestore);

    public static void AddMissing(ServerProcess master) =>
        Write(master, [.. Read(master).Zip(AfterExact, (own, ofSource) => own ?? ofSource)]);

    /// <summary>Deletes all, and writes only the first key unless it is the end.</summary>
    public static void Replace(ServerProcess master, bool isLast) =>
        Write(master, isLast ? AfterExact : [OfSource, null, null, null]);

    static string?[] Read(ServerProcess server) =>
        [.. Names.Select(name => server.Data.Keys.TryGet(name, out var value) ? value.Text : null)];

    static void Write(ServerProcess master, string?[] values)
    {
        foreach (var (name, value, _) in Names.Zip(values, Read(master)).Where(one => one.Second != one.Third))
        {
            master.Data.Write(value is null ? new(WriteKind.Delete, name) : new(WriteKind.Set, name, new(value)));
        }
    }
}
