using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Encryption;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Observed.GivenMesh;

namespace Slotwise.Reconcilers.Tests.Status;

public sealed partial class MeshedConditionTests
{
    const string Pod = "orders-1-1";
    const string Ambient = "ambient.istio.io/redirection=enabled";
    const string Linkerd = "linkerd.io/proxy-version=edge-25.4.4";
    const string Consul = "consul.hashicorp.com/transparent-proxy-status=enabled";
    const string Kuma = "kuma.io/sidecar-injected=true";
    const string IstioIn = "traffic.sidecar.istio.io/excludeInboundPorts=";
    const string IstioOut = "traffic.sidecar.istio.io/excludeOutboundPorts=";
    const string IstioIsNamed = $"mesh Istio takes over the traffic of {Pod},";

    static readonly int Bus = ClusterPorts.Bus(GivenObjects.Key);

    /// <summary>Words of the message; null where there is no such condition.</summary>
    static readonly Dictionary<string, (Given Given, string? Words)> Table = new()
    {
        ["no mesh"] = (Cluster(), null),
        ["a sidecar of the user's"] = (Cluster().Injected(Pod, "envoy"), null),
        ["Istio's annotation, before the pod runs"] = (Cluster().Marked(Pod, Istio), IstioIsNamed),
        ["Istio's sidecar"] = (Cluster().Injected(Pod, "istio-proxy"), IstioIsNamed),
        ["Istio's native sidecar"] = (Cluster().Injected(Pod, "istio-proxy", isNative: true), IstioIsNamed),
        ["ambient mode"] = (Cluster().Marked(Pod, Ambient), "mesh Istio in ambient mode takes"),
        ["ambient mode was switched off"] = (Cluster().Marked(Pod, "ambient.istio.io/redirection=disabled"), null),
        ["Linkerd"] = (Cluster().Marked(Pod, Linkerd), "mesh Linkerd takes"),
        ["Linkerd is asked for, and not installed"] = (Cluster().Marked(Pod, "linkerd.io/inject=enabled"), null),
        ["Consul"] = (Cluster().Marked(Pod, Consul), "mesh Consul takes"),
        ["Consul without its transparent proxy"] = (Cluster().Marked(Pod, "consul.hashicorp.com/connect-inject-status=injected").Injected(Pod, "consul-dataplane"), null),
        ["Kuma"] = (Cluster().Marked(Pod, Kuma), "mesh Kuma takes"),
        ["several pods"] = (Cluster().Marked("orders-2-0", Istio).Marked(Pod, Istio).Marked("orders-2-1", Istio), $"of {Pod} and 2 more,"),
        ["two meshes"] = (Cluster().Marked("orders-0-0", Istio).Marked(Pod, Ambient), $"; the service mesh Istio in ambient mode takes over the traffic of {Pod},"),

        // Ports that are excluded
        ["all ports, among others"] = (Cluster().Marked(Pod, Istio, $"{IstioIn}15020, 6379, 6380,{Bus}", $"{IstioOut}{Bus},6380,6379"), null),
        ["all ports, by ranges"] = (Cluster().Marked(Pod, Linkerd, "config.linkerd.io/skip-inbound-ports=6379-6381,20000-29999", "config.linkerd.io/skip-outbound-ports=1-65535"), null),
        ["only inbound ports"] = (Cluster().Marked(Pod, Istio, $"{IstioIn}6379,6380,{Bus}"), IstioIsNamed),
        ["the usual port for gossip, which is not ours"] = (Cluster().Marked(Pod, Istio, $"{IstioIn}6379,6380,16379", $"{IstioOut}6379,6380,16379"), IstioIsNamed),
        ["all but the port of TLS"] = (Cluster().WantsTls().Marked(Pod, Istio, $"{IstioIn}6379,6380,{Bus}", $"{IstioOut}6379,6380,{Bus}"), IstioIsNamed),
        ["lists that are none"] = (Cluster().Marked(Pod, Istio, $"{IstioIn}-,,redis,99999999999,1-2-3", IstioOut), IstioIsNamed),
        ["the ports of another mesh"] = (Cluster().Marked(Pod, Ambient, $"{IstioIn}1-65535", $"{IstioOut}1-65535"), "ambient mode"),
    };

    public static TheoryData<string> Situations => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Situations))]
    public void A_mesh_is_named_where_it_takes_over_a_port(string situation)
    {
        var (given, words) = Table[situation];

        var meshed = Report(given).SingleOrDefault(condition => condition.Type == Conditions.Meshed);

        Assert.Equal(words is null ? null : "True", meshed?.Status);
        Assert.Contains(words ?? "", meshed?.Message ?? "");
    }

    [Fact]
    public void A_cluster_that_works_in_a_mesh_is_left_as_it_is()
    {
        var given = Cluster().Marked(Pod, Istio).Injected(Pod, "istio-proxy");

        Assert.Equal(Report(Cluster()), Report(given).Where(condition => condition.Type != Conditions.Meshed));
        Assert.True(Rules.Plan(given.Build()).IsSettled);
    }

    [Fact]
    public void The_wait_for_a_silent_pod_names_its_mesh() => Assert.Contains(
        $"{Pod}: no answer (it is in the service mesh Linkerd: see the condition Meshed)",
        Report(Cluster().Silent(Pod).Marked(Pod, Linkerd)).Single(condition => condition.Type == Conditions.Ready).Message);

    [Theory]
    [InlineData(Istio, 2)]
    [InlineData(Ambient, 1)]
    [InlineData(Linkerd, 2)]
    [InlineData(Consul, 2)]
    [InlineData(Kuma, 2)]
    public void The_lines_of_the_message_keep_the_mesh_out_and_are_in_the_manual(string mark, int ways)
    {
        var given = Cluster().Marked(Pod, mark);
        var seen = given.Build().Observation;
        var mesh = ServiceMesh.Of(seen.Cluster, seen.Pod(1, 1)!.Pod)!;
        var lines = Lines().Matches(Report(given).Single(condition => condition.Type == Conditions.Meshed).Message!);

        Assert.Equal(ways, lines.Count);
        Assert.False(mesh.IsDisabledBy(seen.Cluster, PodTemplates.Build(seen.Cluster, 1).Metadata!));
        foreach (Match line in lines)
        {
            var template = System.Text.Json.JsonElement.Parse(KubernetesYaml.Read(line.Value)!["podTemplate"]!.ToJsonString());
            var changed = seen.Cluster with { Spec = seen.Cluster.Spec with { PodTemplate = template } };
            Assert.True(RedisClusterValidation.TryValidate(changed, out _), line.Value);
            Assert.True(mesh.IsDisabledBy(changed, PodTemplates.Build(changed, 1).Metadata!), line.Value);
        }

        Assert.All(mesh.Exclusions.Append($"{mesh.OptOut.Key}: \"{mesh.OptOut.Value}\""), words => Assert.Contains($"`{words}`", Repository.Read("docs/networks.md")));
    }

    static Given Cluster() => Given.Cluster(3);

    static IReadOnlyList<V1Condition> Report(Given given)
    {
        var view = given.Build();
        return StatusBuilder.Build(view, Rules.Plan(view), []).Conditions;
    }

    [GeneratedRegex("podTemplate: [^;]*")]
    private static partial Regex Lines();
}
