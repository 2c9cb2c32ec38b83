using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Switching;

static class ServerKeys
{
    /// <summary>How many of the source's writes the cluster has.</summary>
    public const string Counter = "counter";

    public static string? Get(this ServerProcess server, string key) =>
        server.View.Keys.TryGet(key, out var value) ? value.Text : null;

    public static void Set(this ServerProcess server, string key, string value) =>
        server.Data.Write(new(WriteKind.Set, key, new(value)));

    public static bool IsOpen(this ServerProcess server) => server.Users!.Has(AclUser.Default, "", AclUser.AllRules);
}
