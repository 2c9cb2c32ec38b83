using System.Text.Json;
using Slotwise.Data.Catalogue;

namespace Slotwise.Data.Files;

/// <summary>Parses the topology files of a former cluster.</summary>
static class TopologyFiles
{
    /// <summary>
    /// Returns the role and slots of the server that wrote a nodes.conf; null if the file lacks them.
    /// </summary>
    public static ShardMembership? ParseConf(string text)
    {
        var table = ClusterNodesTable.Parse(text);
        if (table.Myself is not { } own || (own.MasterId is { } id ? table.Find(id) : own) is not { } master)
        {
            return null;
        }

        var importing = SlotSet.Of([.. own.Importing.Select(open => open.Slot)]);
        var foreign = table.CoveredSlots.Except(master.Slots).Except(importing);
        return new ShardMembership(master.Slots, foreign, own.IsMaster, master.ConfigEpoch);
    }

    /// <summary>Returns the IDs of masters with slots in the nodes.json of <c>redis-cli --cluster backup</c>.</summary>
    public static List<string> ParseJson(string text)
    {
        try
        {
            using var json = JsonDocument.Parse(text);
            return
            [
                .. from node in json.RootElement.EnumerateArray()
                   where node.GetProperty("slots").GetArrayLength() > 0 || node.TryGetProperty("importing", out _)
                   where node.GetProperty("replicate").ValueKind == JsonValueKind.Null
                   select $"{node.GetProperty("name")}",
            ];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw TransferException.Damaged("is not what redis-cli --cluster backup writes", error);
        }
    }
}
