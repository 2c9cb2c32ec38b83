namespace Slotwise.EndToEnd.Endurance;

/// <summary>Reads a process's own memory every second, as single readings swing with its collections.</summary>
static class MemoryWatch
{
    /// <summary>Returns megabytes. Fails if the process ends, as a restart would hide a leak.</summary>
    public static async Task<List<double>> ReadAsync(int process, Task until)
    {
        var readings = new List<double>();
        while (await Task.WhenAny(until, Task.Delay(TimeSpan.FromSeconds(1))) != until)
        {
            var lines = await File.ReadAllLinesAsync($"/proc/{process}/status");
            var kilobytes = lines.Single(line => line.StartsWith("RssAnon:", StringComparison.Ordinal))[8..^2];
            readings.Add(int.Parse(kilobytes) / 1024.0);
        }

        return readings;
    }
}
