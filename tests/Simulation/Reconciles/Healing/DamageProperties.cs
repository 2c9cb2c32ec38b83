using FsCheck;
using FsCheck.Fluent;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Damages in any number and order, while the operator is at it: the cluster is whole again or says what it needs, and no key is lost.</summary>
public sealed class DamageProperties
{
    /// <summary>A damage by its number, or, from there on, a while that the operator has for it.</summary>
    static readonly int Moment = Damage.All.Count;
    static readonly int Seconds = Moment + 1;

    [Fact]
    public void Whatever_breaks_no_key_is_lost_and_it_heals_or_says_what_it_needs() =>
        Check.One(
            Config.QuickThrowOnFailure.WithMaxTest(15).WithReplay(1, 1),
            Prop.ForAll(Gen.Choose(0, Seconds).ListOf().Select(happenings => new Story([.. happenings])).ToArbitrary(), story => Hold(story.Happenings)));

    static void Hold(IReadOnlyList<int> happenings)
    {
        var world = ClusterCase.Formed();
        var done = new SortedSet<int>();
        foreach (var happening in happenings)
        {
            if (world.Condition("Stalled").Status == "True")
            {
                break;
            }

            if (happening >= Moment)
            {
                world.Run(happening == Moment ? 0.01 : 2);
            }
            else if (done.Add(happening))
            {
                // Twice the same one would act on what the first left behind.
                world.RunUntil(() => CanBeTold(world) || world.Condition("Stalled").Status == "True", within: 300);
                if (CanBeTold(world))
                {
                    Damage.All[happening].Do(world);
                }
            }

            world.AssertNoKeyLost();
        }

        world.RunUntil(() => world.Condition("Stalled").Status == "True" || world.IsSettled, within: 300);
        world.AssertNoKeyLost();
        if (world.Condition("Stalled").Status == "False")
        {
            world.Settle();
            world.Wait(10);
            world.AssertWhole(3, 1);
        }
    }

    /// <summary>
    /// Whether all pods run, and every shard has its master and a replica with its copy: what ends next is no last copy. A replica of another shard's master would be elected in that one's place.
    /// </summary>
    static bool CanBeTold(ClusterCase world)
    {
        var masters = world.Servers.Where(server => server.View is { IsMaster: true, Slots.IsEmpty: false }).ToList();
        return world.Servers.Count == 6
            && world.Kubernetes.Hosts.All(host => host.FindWork() is null)
            && masters.Select(SetOf).Distinct().Count() == 3
            && world.Servers.Count(replica => replica.View.IsInSync && masters.Exists(master => master.View.Id == replica.View.MasterId && SetOf(master) == SetOf(replica))) == 3
            && world.Master(0).View.Slots.Contains(0)
            && world.Master(1).View.Slots.Contains(8000);
    }

    static string SetOf(ServerProcess server) => server.Name[..server.Name.LastIndexOf('-')];

    /// <summary>What happens, one after the other.</summary>
    sealed record Story(IReadOnlyList<int> Happenings)
    {
        public override string ToString() => string.Join(' ', Happenings);
    }
}
