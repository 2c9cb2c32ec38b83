using Slotwise.Redis;
using Slotwise.Redis.Sizes;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>The processor time that the world's traffic costs one server. No command is sent for it.</summary>
public sealed class SlotCounters(ServerProcess server)
{
    readonly Dictionary<int, double> _bySlot = [];
    TimeSpan _at = server.Now;
    double _seconds;

    public long Evicted { get; set; }

    public double Seconds
    {
        get
        {
            Advance();
            return _seconds;
        }
    }

    /// <summary>CONFIG RESETSTAT.</summary>
    public void Reset() => _bySlot.Clear();

    public RespValue Report(int first, int last)
    {
        Advance();
        var fields = server.Config.Find(SlotStats.Directive) == "yes" ? 4 : 2;
        return RespValue.Array(
        [
            .. from slot in server.View.Slots.Intersect(SlotSet.FromRange(first, last))
               let figures = (RespValue[])
               [
                   RespValue.Text("key-count"), RespValue.Integer(server.Data.Keys.CountIn(slot)),
                   RespValue.Text("cpu-usec"), RespValue.Integer((long)(1e6 * _bySlot.GetValueOrDefault(slot))),
               ]
               select RespValue.Array(RespValue.Integer(slot), RespValue.Array(figures[..fields])),
        ]);
    }

    void Advance()
    {
        foreach (var (slot, cores) in server.World.Traffic)
        {
            var spent = server.View.Slots.Contains(slot) ? cores * (server.Now - _at).TotalSeconds : (double?)null;
            _bySlot[slot] = _bySlot.GetValueOrDefault(slot) + spent ?? 0;
            _seconds += spent ?? 0;
        }

        _at = server.Now;
    }
}
