using Slotwise.Redis;

namespace Slotwise.EndToEnd.Capacity;

/// <summary>docs/autoscaling.svg: the memory of all masters over time.</summary>
sealed class GrowthPicture
{
    readonly List<(double Seconds, double Used, int Shards)> _points = [];
    long _mebibytesEach;

    public void Add(TimeSpan at, List<RedisInfo> masters)
    {
        _mebibytesEach = masters[0].MaxMemory >> 20;
        _points.Add((at.TotalSeconds, masters.Sum(info => (double)info.UsedMemory / info.MaxMemory), masters.Count));
    }

    public string Draw()
    {
        var rows =
            from shards in Enumerable.Range(0, 7)
            select $"""<path d="M130 {Y(shards)}H700" stroke="#ddd"/><text x="122" y="{Y(shards) + 4}" """
                + $"""text-anchor="end">{(shards < 3 ? "" : $"{shards} shards, ")}"""
                + $"""{shards * _mebibytesEach} MiB</text>""";
        var minutes =
            from minute in Enumerable.Range(0, 1 + (int)(_points[^1].Seconds / 60))
            select $"""<text x="{X(60 * minute)}" y="288" text-anchor="middle">{minute} min</text>""";
        return $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 720 300" font-family="sans-serif" font-size="12">
            <rect width="720" height="300" fill="white"/>
            {string.Join('\n', rows.Concat(minutes))}
            {Line("maxmemory of all masters", 130, "#b35900", _points.Select(one => (one.Seconds, 1.0 * one.Shards)))}
            {Line("memory that they use", 320, "#0b62a4", _points.Select(one => (one.Seconds, one.Used)))}
            </svg>

            """;
    }

    static int Y(double shards) => (int)(270 - (shards * 39));

    int X(double seconds) => (int)(130 + (570 * seconds / _points[^1].Seconds));

    string Line(string name, int at, string colour, IEnumerable<(double Seconds, double Shards)> points) =>
        $"""<text x="{at}" y="18" fill="{colour}">{name}</text><polyline fill="none" stroke="{colour}" """
        + $"""stroke-width="2" """
        + $"""points="{string.Join(' ', points.Select(one => $"{X(one.Seconds)},{Y(one.Shards)}"))}"/>""";
}
