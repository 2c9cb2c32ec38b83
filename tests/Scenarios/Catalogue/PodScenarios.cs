using Slotwise.Scenarios.Suite;

namespace Slotwise.Scenarios.Catalogue;

/// <summary>Pods are deleted, one or all.</summary>
static class PodScenarios
{
    const int Times = 3;

    static readonly TimeSpan Grace = TimeSpan.FromSeconds(90);

    public static readonly IReadOnlyList<Scenario> List =
    [
        new("a master's pod is deleted", Promise.Unnoticed, DeleteMasterAsync) { Storage = [Storage.Memory, Storage.Volume] },
        new("a master's pod is deleted without grace", Promise.OnlyUnreplicated, async run => await run.Faults.DeleteByForceAsync(await run.MasterAsync()))
        {
            Storage = [Storage.Memory, Storage.Volume],
            NeedsProofIn = Shape.WithoutVotes,
        },
        new("a replica's pod is deleted", Promise.Unnoticed, async run => await run.Faults.DeleteAsync(await run.ReplicaAsync())),
        new("every master's pod is deleted at once", Promise.Unnoticed, async run => await run.Faults.DeleteAsync(await run.MastersAsync()))
        {
            AlwaysIn = Shape.Two,
            Shapes = Shape.Several,
        },
        new("every master's pod is deleted at once without grace", Promise.OnlyUnreplicated, async run => await run.Faults.DeleteByForceAsync(await run.MastersAsync()))
        {
            Shapes = Shape.Several,
            Storage = [Storage.Memory, Storage.Volume],
            NeedsProofIn = Shape.Several,
        },
        new("all pods are deleted at once, three times in a row", Promise.NothingLost, DeleteAllThreeTimesAsync) { Storage = [Storage.Volume] },
        new("all pods are deleted at once", Promise.NothingLost, DeleteAllAsync) { Storage = [Storage.Volume] },
        new("all pods are deleted at once, and nothing was on disk", Promise.Serves, DeleteAllAsync),
        new("all pods are deleted at once, and a new master ends", Promise.OnlyUnreplicated, EndNewMasterAsync)
        {
            AlwaysIn = Shape.One,
            Storage = [Storage.Memory, Storage.Volume],
        },
        new("all pods are deleted at once and come back at the addresses of another cluster", Promise.NothingLost, SwapAddressesAsync)
        {
            AlwaysIn = Shape.One,
            Storage = [Storage.Volume],
            HasNeighbour = true,
            RunsAlone = true,
        },
    ];

    static async Task DeleteMasterAsync(ScenarioRun run)
    {
        var master = await run.MasterAsync();
        await run.Faults.DeleteAsync(master);
        await run.AssertAllReplacedAsync([master], TimeSpan.FromSeconds(60));
    }

    /// <summary>The former master still redirects clients then, and has the only other copy.</summary>
    static async Task EndNewMasterAsync(ScenarioRun run)
    {
        var (before, former) = (await run.MembersAsync(), await run.MasterAsync());
        await run.Faults.DeleteAsync(before);
        Member? heir = null;
        await ScenarioRun.EventuallyAsync("a new pod leads shard 0", Grace, async () =>
        {
            var shard = (await run.MembersAsync()).Where(member => member.Shard == 0).ToList();
            heir = shard.Find(member => member.IsMaster && member.Pod != former.Pod);
            var hasHandedOver = shard.Exists(member => member.Uid == former.Uid && !member.IsMaster);
            return hasHandedOver && heir is not null ? null : string.Join(", ", shard);
        });
        await run.Faults.ShutDownAsync(heir!);
        await run.AssertAllReplacedAsync(before, Grace);
    }

    static async Task DeleteAllAsync(ScenarioRun run)
    {
        var members = await run.MembersAsync();
        await run.Faults.DeleteAsync(members);
        await run.AssertAllReplacedAsync(members, Grace);
    }

    static async Task DeleteAllThreeTimesAsync(ScenarioRun run)
    {
        for (var time = 0; time < Times; time++)
        {
            await DeleteAllAsync(run);
            if (time < Times - 1)
            {
                await run.AssertHealsAsync(run.Cluster);
            }
        }
    }

    /// <summary>
    /// Pods of either cluster come back where one of the other was. An address belongs to a host, so pods of one host swap theirs, unless the scheduler moves
    /// one. Nobody writes meanwhile: an application that knows a server by its address alone would write to the other cluster.
    /// </summary>
    static async Task SwapAddressesAsync(ScenarioRun run)
    {
        await run.Ledger.PauseForGoodAsync();
        for (var tries = 1; !await TrySwapAddressesAsync(run); tries++)
        {
            Assert.True(tries < 5, "the scheduler has moved the pods each time, so no address was swapped");
        }

        await run.Ledger.ReconnectAsync();
    }

    static async Task<bool> TrySwapAddressesAsync(ScenarioRun run)
    {
        var other = run.Neighbour;
        var ours = await run.MembersAsync();
        var theirs = await run.MembersAsync(other);
        var pairs = ours.GroupBy(member => member.Host).SelectMany(host => host.Zip(theirs.Where(member => member.Host == host.Key))).ToList();
        Assert.NotEmpty(pairs);
        foreach (var (mine, yours) in pairs)
        {
            await run.Faults.NextAddressAsync(mine, yours.Address);
            await run.Faults.NextAddressAsync(yours, mine.Address);
        }

        await run.Faults.DeleteAsync([.. ours, .. theirs]);
        await run.AssertAllReplacedAsync(ours, Grace);
        await run.AssertHealsAsync(other);
        await run.AssertHealsAsync(run.Cluster);
        var now = await run.MembersAsync();
        return pairs.Exists(pair => now.Any(one => one.Pod == pair.First.Pod && one.Address == pair.Second.Address));
    }
}
