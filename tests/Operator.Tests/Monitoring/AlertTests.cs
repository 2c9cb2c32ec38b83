using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Operator.Tests.Monitoring;

/// <summary>The alerts fire when they should, and each has its runbook.</summary>
[Trait("Needs", "Linux")]
public sealed class AlertTests
{
    const string Rules = "charts/slotwise/monitoring/rules.yaml";
    const string Cases = "tests/Operator.Tests/Monitoring/rules.test.yaml";

    static readonly JsonNode[] Alerts = [.. Items(Read(Rules), "groups").SelectMany(group => Items(group, "rules")).Where(rule => rule["alert"] is not null)];

    static readonly string Manual = Repository.Read("docs/operations.md");

    static readonly string[] Runbooks = Manual.Split("\n## ").Single(part => part.StartsWith("Runbooks\n", StringComparison.Ordinal)).Split("\n### ")[1..];

    /// <summary>conda-forge has no promtool, so <c>make test-cluster</c> runs this with Debian's.</summary>
    [Theory(Explicit = true)]
    [InlineData("check", Rules)]
    [InlineData("test", Cases)]
    public async Task Promtool_agrees(string command, string file)
    {
        var result = await Command.RunAsync("promtool", [command, "rules", Path.Combine(Repository.Root, file)]);

        Assert.True(result.ExitCode == 0, result.ToString());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Every_alert_has_a_case_in_which_it_fires_and_one_in_which_it_does_not(bool fires)
    {
        var tested =
            from test in Items(Read(Cases), "tests")
            from check in Items(test, "alert_rule_test")
            where Items(check, "exp_alerts").Any() == fires
            select (string)check["alertname"]!;

        Assert.Equal(Alerts.Select(NameOf).ToHashSet(), tested.ToHashSet());
    }

    [Fact]
    public void The_manual_has_a_runbook_for_exactly_the_alerts()
    {
        Assert.Equal(Alerts.Select(NameOf), Runbooks.Select(runbook => runbook.Split('\n')[0]));
        Assert.All(Runbooks, runbook => Assert.Matches(@"(?s)\*\*Meaning\.\*\* .+\*\*Look at\*\* .+\*\*What to do\.\*\*\s.+", runbook));
        Assert.All(Alerts, alert => Assert.Equal($"docs/operations.md#{NameOf(alert)}", (string)alert["annotations"]!["runbook_url"]!, ignoreCase: true));
    }

    /// <summary>A command that only looks at the symptom does not count: the remedy has to hold one.</summary>
    [Fact]
    public void Every_runbook_leads_through_a_table_to_a_command() => Assert.All(Runbooks, runbook =>
    {
        var remedy = runbook.Split("**What to do.**")[^1];

        Assert.Contains("| Do this |", remedy, StringComparison.Ordinal);
        Assert.Matches("(?m)(^|`)(kubectl|slotwise|helm) [a-z]+ ", remedy);
    });

    [Fact]
    public void The_manual_lists_the_alerts_with_their_severities_and_delays() => Assert.Equal(
        Alerts.Select(alert => $"{NameOf(alert)} {alert["labels"]!["severity"]} {alert["for"]}"),
        Regex.Matches(Manual, @"^\| \[(Slotwise\w+)\]\S+ \| (\w+) \| (\w+) \|", RegexOptions.Multiline).Select(row => row.Result("$1 $2 $3")));

    static JsonNode Read(string file) => KubernetesYaml.Read(Repository.Read(file))!;

    static IEnumerable<JsonNode> Items(JsonNode node, string list) => node[list]?.AsArray().OfType<JsonNode>() ?? [];

    static string NameOf(JsonNode alert) => (string)alert["alert"]!;
}
