using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Monitoring;

/// <summary>A dashboard of the chart, with the answers to its queries from a time until now.</summary>
sealed record Dashboard(string Title, long Since, long Until, IReadOnlyList<Panel> Panels)
{
    /// <summary>The queries that returned nothing.</summary>
    public IEnumerable<string> Empty =>
        from panel in Panels
        from answer in panel.Answers
        where answer.Series.All(series => series.Samples.Count == 0)
        select $"{panel.Json["title"]}: {answer.Target["expr"]}";

    /// <summary>Asks as Grafana does when the dashboard is opened: each variable takes the first value that its query offers.</summary>
    public static async Task<Dashboard> OpenAsync(string uid, Prometheus prometheus, long since)
    {
        var json = JsonNode.Parse(Repository.Read($"charts/slotwise/monitoring/{uid}.json"))!;
        var variables = new Dictionary<string, string> { ["__rate_interval"] = $"{4 * Prometheus.IntervalSeconds}s" };
        foreach (var variable in json["templating"]!["list"]!.AsArray().Where(variable => (string?)variable!["type"] == "query"))
        {
            var query = Regex.Match(Fill(variable!["query"]), @"^label_values\((.+), (\w+)\)$").Groups;
            var offered = await prometheus.QueryAsync(query[1].Value, since);
            Assert.True(offered.Count > 0, $"{uid} offers no value for {variable["name"]}");
            variables[(string)variable["name"]!] = (string?)variable["allValue"] ?? offered[0].Labels[query[2].Value];
        }

        var panels = new List<Panel>();
        foreach (var panel in json["panels"]!.AsArray().OfType<JsonNode>())
        {
            var answers = new List<(JsonNode, IReadOnlyList<Series>)>();
            foreach (var target in panel["targets"]?.AsArray().OfType<JsonNode>() ?? [])
            {
                answers.Add((target, await prometheus.QueryAsync(Fill(target["expr"]), (bool?)target["instant"] == true ? null : since)));
            }

            panels.Add(new Panel(panel, answers));
        }

        return new Dashboard((string)json["title"]!, since, DateTimeOffset.UtcNow.ToUnixTimeSeconds(), panels);

        string Fill(JsonNode? query) => Regex.Replace((string)query!, @"\$(\w+)", name => variables[name.Groups[1].Value]);
    }
}

/// <summary>A panel, and what each of its queries returned.</summary>
sealed record Panel(JsonNode Json, IReadOnlyList<(JsonNode Target, IReadOnlyList<Series> Series)> Answers)
{
    /// <summary>Every series with its name in the legend.</summary>
    public IReadOnlyList<(string Name, Series Series)> Named =>
    [
        .. from answer in Answers
           from series in answer.Series
           select (Regex.Replace((string)answer.Target["legendFormat"]!, @"\{\{(\w+)\}\}", label => series.Labels.GetValueOrDefault(label.Groups[1].Value, "")), series),
    ];
}
