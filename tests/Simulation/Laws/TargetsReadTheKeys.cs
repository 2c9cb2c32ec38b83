using System.Globalization;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Laws;

/// <summary>
/// No slot is opened, and no migration job started, towards a server that cannot read the source's keys. An older
/// master rejects them, so the slot stays open. An older replica skips them, and loses them if it is promoted.
/// </summary>
sealed class TargetsReadTheKeys() : Law("21", "slots move only to servers that can read their keys")
{
    public override void BeforeCommand(CommandSeen command)
    {
        if (FindFault(command, World.Servers) is { } fault)
        {
            Violated(command.Process.Name, fault, "the keys cannot arrive there");
        }
    }

    /// <summary>Describes how the command breaks the law; null if it does not.</summary>
    public static string? FindFault(CommandSeen command, IReadOnlyList<ServerProcess> servers) =>
        FindMove(command, servers) is ({ } source, { } target)
        && servers.Where(server => server == target || server.View.MasterId == target.View.Id)
            .FirstOrDefault(server => !server.Profile.Reads(source.Profile.Format)) is { } older
            ? $"starts a move from {source.Name} ({source.Profile.Version}) to {older.Name} ({older.Profile.Version})"
            : null;

    static (ServerProcess? Source, ServerProcess? Target) FindMove(
        CommandSeen seen, IReadOnlyList<ServerProcess> servers)
    {
        var (command, process) = (seen.Command, seen.Process);
        return command.Name switch
        {
            "CLUSTER SETSLOT" when command.ArgumentText(3) == "IMPORTING" && !IsOpen(Number(2)) => (Named(4), process),
            "CLUSTER MIGRATESLOTS" => (process, Named(command.Arguments.Length - 1)),
            "CLUSTER MIGRATION" when command.ArgumentText(2) == "IMPORT" =>
                (servers.FirstOrDefault(one => one.View.IsMaster && one.View.Slots.Contains(Number(3))), process),
            _ => default,
        };

        int Number(int index) => int.Parse(command.ArgumentText(index), CultureInfo.InvariantCulture);

        ServerProcess? Named(int index) =>
            servers.FirstOrDefault(server => $"{server.View.Id}" == command.ArgumentText(index));

        // After a failover, a slot that was open before needs its marks again.
        bool IsOpen(int slot) => process.View.Keys.KeysIn(slot, 1).Any()
            || Named(4)?.View.OpenSlots.Migrating.Contains(slot) == true;
    }
}
