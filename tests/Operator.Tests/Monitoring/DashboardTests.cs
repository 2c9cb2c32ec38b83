using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Monitoring;

/// <summary>What an edit or an export from Grafana easily breaks. The end-to-end test runs the queries.</summary>
[Trait("Needs", "Linux")]
public sealed class DashboardTests
{
    public static TheoryData<string> Uids => ["slotwise-fleet", "slotwise-cluster"];

    [Theory]
    [MemberData(nameof(Uids))]
    public void It_keeps_its_uid_and_lets_the_user_choose(string uid)
    {
        var dashboard = Read(uid);

        Assert.Equal(uid, (string?)dashboard["uid"]);
        Assert.Null(dashboard["id"]);
        Assert.Equal(["datasource", "namespace", "rediscluster"], dashboard["templating"]!["list"]!.AsArray().Select(variable => (string)variable!["name"]!));
    }

    [Theory]
    [MemberData(nameof(Uids))]
    public void Every_panel_has_a_description_a_unit_and_the_chosen_data_source(string uid) =>
        Assert.All(Panels(uid).Where(panel => (string?)panel["type"] != "row"), panel =>
        {
            Assert.NotNull(panel["description"]);
            Assert.NotNull(panel["fieldConfig"]!["defaults"]!["unit"]);
            Assert.All(panel["targets"]!.AsArray().Append(panel), asker => Assert.Equal("${datasource}", (string?)asker!["datasource"]!["uid"]));
        });

    [Fact]
    public void The_cluster_dashboard_asks_for_the_chosen_cluster_only() => Assert.All(
        from panel in Panels("slotwise-cluster")
        from target in panel["targets"]?.AsArray() ?? []
        from series in Regex.Matches((string)target!["expr"]!, @"\b(slotwise_\w+|redis_\w+|ALERTS)(\{.*?\})?")
        select series.Value,
        series => Assert.Contains("namespace=\"$namespace\", rediscluster=\"$rediscluster\"", series, StringComparison.Ordinal));

    [Fact]
    public void The_fleet_links_to_each_cluster() => Assert.Contains(
        "/d/slotwise-cluster?var-namespace=${__data.fields.namespace}&var-rediscluster=${__data.fields.rediscluster}",
        Repository.Read("charts/slotwise/monitoring/slotwise-fleet.json"),
        StringComparison.Ordinal);

    static JsonNode Read(string uid) => JsonNode.Parse(Repository.Read($"charts/slotwise/monitoring/{uid}.json"))!;

    static IEnumerable<JsonNode> Panels(string uid) => Read(uid)["panels"]!.AsArray().OfType<JsonNode>();
}
