using System.Globalization;
using System.Security;
using System.Text;

namespace Slotwise.EndToEnd.Monitoring;

/// <summary>Draws a dashboard as SVG for the manual, roughly as Grafana would.</summary>
sealed class DashboardPicture
{
    const int Column = 56;
    const int Row = 30;
    const int Header = 40;
    const int Gap = 6;

    /// <summary>About the width of a letter.</summary>
    const double Letter = 6.3;

    static readonly string[] Palette = ["#73bf69", "#f2cc0c", "#8ab8ff", "#ff780a", "#f2495c", "#b877d9"];

    readonly StringBuilder _svg = new();
    readonly Dashboard _dashboard;

    DashboardPicture(Dashboard dashboard) => _dashboard = dashboard;

    public static string Draw(Dashboard dashboard)
    {
        var picture = new DashboardPicture(dashboard);
        var all = new Box(0, 0, (24 * Column) + Gap, dashboard.Panels.Max(panel => PlaceOf(panel).Bottom) + Gap);
        picture.Add($"""<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {all.Width} {all.Height}" font-family="sans-serif" font-size="11" fill="{FieldStyle.TextColor}">""");
        picture.Fill(all, "#111217");
        picture.Write(14, 26, dashboard.Title, """font-size="17" """);
        picture.Write(all.Right - 14, 26, "Drawn from the dashboard's JSON and a real run. Not a screenshot of Grafana.", """text-anchor="end" """);
        foreach (var panel in dashboard.Panels)
        {
            picture.Draw(panel);
        }

        picture.Add($"</svg>");
        return picture._svg.ToString();
    }

    static Box PlaceOf(Panel panel)
    {
        int Grid(string name) => (int)panel.Json["gridPos"]![name]!;
        return new Box((Grid("x") * Column) + Gap, (Grid("y") * Row) + Header, (Grid("w") * Column) - Gap, (Grid("h") * Row) - Gap);
    }

    /// <summary>A round number for the top of an axis.</summary>
    static double RoundUp(double value, double unit)
    {
        var scale = Math.Pow(unit, Math.Floor(Math.Log(value, unit)));
        var decade = Math.Pow(10, Math.Floor(Math.Log10(value / scale))) * scale;
        return Math.Ceiling(value / decade / 2) * 2 * decade;
    }

    void Draw(Panel panel)
    {
        var (box, type, title) = (PlaceOf(panel), (string)panel.Json["type"]!, (string)panel.Json["title"]!);
        if (type == "row")
        {
            Write(box.X + 8, box.Y + 18, title, """font-size="15" """);
            return;
        }

        Fill(box, "#1c1f26");
        Write(box.X + 8, box.Y + 19, title, """font-size="13" """);
        Action<Panel, Box> draw = type switch
        {
            "stat" => DrawStat,
            "table" => DrawTable,
            "timeseries" => DrawLines,
            "state-timeline" => DrawStates,
            _ => throw new NotSupportedException($"the pictures lack the panel type {type}: add it here"),
        };
        draw(panel, new Box(box.X + 8, box.Y + 34, box.Width - 20, box.Height - 40));
    }

    void DrawStat(Panel panel, Box box)
    {
        var (style, value) = (new FieldStyle(panel.Json), panel.Answers[0].Series[0].Samples[^1].Value);
        Write(box.X + (box.Width / 2), box.Y + 32, style.TextOf(value), $"""font-size="32" text-anchor="middle" fill="{style.ColorOf(value)}" """);
    }

    /// <summary>A row for each cluster, and a column for each query.</summary>
    void DrawTable(Panel panel, Box box)
    {
        string[] labels = ["namespace", "rediscluster"];
        var width = box.Width / (labels.Length + panel.Answers.Count);
        var rows = panel.Answers[0].Series;
        foreach (var (column, label) in labels.Index())
        {
            WriteColumn(column, label, rows.Select(row => (row.Labels[label], new FieldStyle(panel.Json, label)["links"] is null ? FieldStyle.TextColor : "#6e9fff")));
        }

        foreach (var (column, (target, series)) in panel.Answers.Index())
        {
            var style = new FieldStyle(panel.Json, $"Value #{target["refId"]}");
            var values = rows.Select(row => series.Single(found => labels.All(label => found.Labels[label] == row.Labels[label])).Samples[^1].Value);
            WriteColumn(labels.Length + column, (string)style["displayName"]!, values.Select(value => (style.TextOf(value), style.ColorOf(value))));
        }

        Fill(box with { Y = box.Y + 20, Height = 1 }, "#33363d");

        void WriteColumn(int column, string name, IEnumerable<(string Text, string Color)> cells)
        {
            foreach (var (row, (text, color)) in cells.Prepend((name, FieldStyle.TextColor)).Index())
            {
                Write(box.X + (column * width), box.Y + 12 + (row * 28), text, $"""fill="{color}" """);
            }
        }
    }

    void DrawLines(Panel panel, Box box)
    {
        var style = new FieldStyle(panel.Json);
        var largest = panel.Named.SelectMany(line => line.Series.Samples).Max(sample => sample.Value);
        var top = (double?)style["max"] ?? RoundUp(largest > 0 ? largest : 1, (string?)style["unit"] is "bytes" or "binBps" ? 1024 : 1000);
        var plot = new Box(box.X + 62, box.Y, box.Width - 62, box.Height - 46);
        double Y(double value) => plot.Bottom - (value / top * plot.Height);
        foreach (var value in new[] { 0, top / 2, top })
        {
            Fill(plot with { Y = Y(value), Height = 1 }, "#33363d");
            Write(plot.X - 6, Y(value) + 4, style.TextOf(value), """text-anchor="end" """);
        }

        WriteTimes(plot);
        var isStepped = (string?)style["custom"]!["lineInterpolation"] == "stepAfter";
        var (x, y) = (box.X, plot.Bottom + 31);
        foreach (var (index, (name, series)) in panel.Named.Index())
        {
            var color = Palette[index % Palette.Length];
            var path = series.Samples.Select((sample, at) => string.Format(
                CultureInfo.InvariantCulture,
                at == 0 || IsGap(series, at) ? "M{0:0} {1:0}" : isStepped ? "H{0:0}V{1:0}" : "L{0:0} {1:0}",
                X(plot, sample.Time),
                Y(sample.Value)));
            Add($"""<path d="{string.Concat(path)}" fill="none" stroke="{color}" stroke-width="1.5"/>""");

            var width = 24 + (name.Length * Letter);
            (x, y) = x + width > box.Right ? (box.X, y + 14) : (x, y);
            Fill(new Box(x, y - 5, 12, 3), color);
            Write(x + 16, y, name);
            x += width;
        }
    }

    void DrawStates(Panel panel, Box box)
    {
        var style = new FieldStyle(panel.Json);
        var names = 10 + (panel.Named.Max(line => line.Name.Length) * Letter);
        var plot = new Box(box.X + names, box.Y, box.Width - names, box.Height - 16);
        var height = plot.Height / panel.Named.Count;
        foreach (var (row, (name, series)) in panel.Named.Index())
        {
            var (y, samples) = (plot.Y + (row * height), series.Samples);
            Write(plot.X - 6, y + (height * 0.4) + 4, name, """text-anchor="end" """);
            var starts = Enumerable.Range(0, samples.Count).Where(at => at == 0 || IsGap(series, at) || samples[at].Value != samples[at - 1].Value).ToList();
            foreach (var (first, next) in starts.Zip([.. starts.Skip(1), samples.Count]))
            {
                var (left, right) = (X(plot, samples[first].Time), X(plot, samples[next - 1].Time + Prometheus.IntervalSeconds));
                var text = style.TextOf(samples[first].Value);
                Fill(new Box(left, y, right - left, height * 0.8), style.ColorOf(samples[first].Value));
                if (right - left > 4 + (text.Length * Letter))
                {
                    Write(left + 3, y + (height * 0.4) + 4, text, """fill="#111217" """);
                }
            }
        }

        WriteTimes(plot);
    }

    static bool IsGap(Series series, int at) => series.Samples[at].Time - series.Samples[at - 1].Time > Prometheus.IntervalSeconds;

    double X(Box plot, double time) => plot.X + (Math.Min(1, (time - _dashboard.Since) / (_dashboard.Until - _dashboard.Since)) * plot.Width);

    /// <summary>Whole minutes, as many as have room.</summary>
    void WriteTimes(Box plot)
    {
        var step = 60 * (long)Math.Ceiling((_dashboard.Until - _dashboard.Since) / 60.0 / (plot.Width / 60));
        for (var time = ((_dashboard.Since / step) + 1) * step; time < _dashboard.Until; time += step)
        {
            Write(X(plot, time), plot.Bottom + 14, DateTimeOffset.FromUnixTimeSeconds(time).ToString("HH:mm", CultureInfo.InvariantCulture), """text-anchor="middle" """);
        }
    }

    void Fill(Box box, string color) => Add($"""<rect x="{box.X:0}" y="{box.Y:0}" width="{box.Width:0}" height="{box.Height:0}" fill="{color}"/>""");

    void Write(double x, double y, string text, string attributes = "") => Add($"""<text {attributes}x="{x:0}" y="{y:0}">{SecurityElement.Escape(text)}</text>""");

    void Add(FormattableString element) => _svg.Append(element.ToString(CultureInfo.InvariantCulture)).Append('\n');

    readonly record struct Box(double X, double Y, double Width, double Height)
    {
        public double Right => X + Width;

        public double Bottom => Y + Height;
    }
}
