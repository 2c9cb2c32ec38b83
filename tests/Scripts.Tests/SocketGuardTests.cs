using System.Diagnostics;
using Slotwise.Entities.Tests;
using Slotwise.Reconcilers.Memory;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Scripts.Tests;

/// <summary>The memory guard and the pod's report of its sockets together, under cgroup v2 in QEMU.</summary>
public sealed class SocketGuardTests
{
    const long Limit = 256 << 20;

    [Theory(Explicit = true)]
    [Trait("Needs", "Qemu")]
    [InlineData("survives_stalled_subscribers_with_guard", 64)]
    [InlineData("survives_unread_replies_with_guard", 48)]
    public async Task Only_stalled_clients_are_disconnected_before_their_sockets_kill_the_server(
        string name, int stalled)
    {
        var (port, token) = (FreePort.Find(), TestContext.Current.CancellationToken);
        await using var redis = new RedisConnectionPool(new() { IsEvictionExempt = true });
        var server = new GuardedServer(new("orders-0-0", "pod", new("127.0.0.1", port)), Limit, null, KillsForks: true);
        var shard = new GuardedShard(
            false, new("slotwise-operator", "password"), [server], null, false, new(Limit * 3 / 4, []));
        var guard = new ShardGuard(
            0, shard, redis, TimeProvider.System, () => TimeSpan.Zero, () => { }, fault => Assert.Fail($"{fault}"));
        var guarding = guard.RunAsync();

        using var guest = Process.Start(
            new ProcessStartInfo($"{Repository.Root}/tests/CgroupV2/run.sh", name)
            {
                Environment = { ["PORT"] = $"{port}" },
                RedirectStandardOutput = true,
            })!;
        var console = await guest.StandardOutput.ReadToEndAsync(token);
        await guest.WaitForExitAsync(token);
        guard.SetShard(null);
        await guarding;

        TestContext.Current.TestOutputHelper!.WriteLine(console);
        Assert.Equal(0, guest.ExitCode);
        Assert.Equal([new(Intervention.SocketBuffers, "orders-0-0", stalled)], guard.Interventions.Take());
    }
}
