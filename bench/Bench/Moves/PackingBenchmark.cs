using Slotwise.EndToEnd.Busy;
using Slotwise.Redis;

namespace Slotwise.Bench.Moves;

/// <summary>
/// MIGRATE packs values as <c>rdbcompression</c> says. A fourth master gets its share with the operator's default, and
/// as the peer with that of the server.
/// </summary>
static class PackingBenchmark
{
    const int Keys = 600_000;

    public static async Task RunAsync(CancellationToken token)
    {
        // The first move compiles the code.
        await TimeAsync(network: 90, isText: false, "no", token);
        foreach (var (values, isText, network) in new[] { ("hexadecimal digits", false, 91), ("text", true, 93) })
        {
            var ours = await TimeAsync(network, isText, "no", token);
            var peer = await TimeAsync(network + 1, isText, "yes", token);
            Report.Line($"a quarter of {Keys} values of 1,000 bytes, {values}; the peer packs", ours, peer, "s");
        }
    }

    static async Task<double> TimeAsync(int network, bool isText, string packs, CancellationToken token)
    {
        await using var masters = await MovingMasters.StartAsync(network, owners: 3, token);
        for (var index = 0; index < masters.Endpoints.Count; index++)
        {
            await using var master = await masters.ConnectAsync(index);
            await master.ExecuteAsync(ServerCommands.ConfigSet("rdbcompression", packs), token);
        }

        var writer = new BusyWriter(masters.Endpoints[0].Host, Keys, isText);
        await writer.FillAsync();
        var took = await masters.MoveAsync(token);
        await masters.CheckAsync(writer.Keys, token);
        return took.TotalSeconds;
    }
}
