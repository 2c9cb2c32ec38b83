using Slotwise.Redis.Sizes;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Redis.Tests.SlotMoves;

[Trait("Needs", "Linux")]
public sealed class MigratePaceTests
{
    static readonly SizedKey Small = new([1], 150);

    [Fact]
    public void Busy_hosts_get_fewer_round_trips_not_more()
    {
        var pace = new MigratePace();
        for (var write = 0; write < 100; write++)
        {
            pace.Adjust(pace.Window, TimeSpan.FromMilliseconds(20));
        }

        Assert.InRange(pace.Window / MigratePace.Weigh(Small), 50, 100);
    }

    [Fact]
    public void Fast_servers_get_as_much_as_they_carry_out_in_a_millisecond()
    {
        var pace = new MigratePace();
        for (var write = 0; write < 100; write++)
        {
            pace.Adjust(pace.Window, TimeSpan.FromMilliseconds(pace.Window / (256.0 * 1024)));
        }

        Assert.InRange(pace.Window, 200 << 10, 300 << 10);
    }
}
