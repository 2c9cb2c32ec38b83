using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Reconcilers.Tests.Objects;

public sealed class NetworkPolicyTests
{
    const string Named = "{'clients': [{'podSelector': {'matchLabels': {'app': 'shop'}}}], "
        + "'metrics': [{'namespaceSelector': {'matchLabels': {'kubernetes.io/metadata.name': 'monitoring'}}}]}";

    const string Empty = "{'clients': [], 'metrics': []}";

    [Theory]
    [InlineData("null", "elsewhere app=any", "6379 6380 6381 9121")]
    [InlineData("null", "shop slotwise.dev/cluster=orders", "6379 6380 6381 9121 bus")]
    [InlineData("{}", "elsewhere app=any", "6379 6380 6381 9121")]
    [InlineData("{'metrics': []}", "elsewhere app=any", "6379 6380 6381")]
    [InlineData("{'clients': []}", "shop app=shop", "9121")]
    [InlineData(Named, "shop app=shop", "6379 6380 6381")]
    [InlineData(Named, "shop app=other", "")]
    [InlineData(Named, "elsewhere app=shop", "")]
    [InlineData(Named, "monitoring app=prometheus", "9121")]
    [InlineData(Named, "operators app.kubernetes.io/name=slotwise", "6379 6380 6381")]
    [InlineData(Empty, "shop app=shop", "")]
    [InlineData(Empty, "operators app.kubernetes.io/name=slotwise", "6379 6380 6381")]
    [InlineData(Empty, "operators app=other", "")]
    [InlineData(Empty, "elsewhere app.kubernetes.io/name=slotwise", "")]
    [InlineData(Empty, "shop slotwise.dev/gateway=orders", "6379 6380 6381")]
    [InlineData(Empty, "shop slotwise.dev/gateway=carts", "")]
    [InlineData(Empty, "shop slotwise.dev/cluster=orders", "6379 6380 6381 bus")]
    [InlineData(Empty, "shop slotwise.dev/cluster=carts", "")]
    [InlineData(Empty, "elsewhere slotwise.dev/cluster=orders", "")]
    public void Who_reaches_what(string field, string pod, string ports)
    {
        var words = pod.Split(' ', '=');
        var labels = new Dictionary<string, string> { [words[1]] = words[2] };
        var ns = new Dictionary<string, string> { ["kubernetes.io/metadata.name"] = words[0] };

        var reached = from rule in Policies.BuildNetworkPolicy(Cluster(field), "operators").Spec!.Ingress
                      where rule.FromProperty is null or [] || rule.FromProperty.Any(Admits)
                      from port in rule.Ports is [_, ..] some ? some : [new("all")]
                      select port.Port?.Number >= 20000 ? "bus" : $"{port.Port}";

        Assert.Equal(ports, string.Join(' ', reached));

        bool Admits(V1NetworkPolicyPeer peer) => LabelSelectors.Selects(peer.PodSelector ?? new(), labels)
            && (peer.NamespaceSelector is { } selector ? LabelSelectors.Selects(selector, ns) : words[0] == "shop");
    }

    [Theory]
    [InlineData("{}", ": {}: selects nothing")]
    [InlineData("{'podSelector': {'matchLabels': {'app': 'my shop'}}}", ".podSelector.matchLabels: my shop: ")]
    [InlineData("{'podSelector': {'matchLabels': {'app=shop': ''}}}", ".podSelector.matchLabels: app=shop: ")]
    [InlineData("{'podSelector': {'matchExpressions': [{'key': 'a', 'operator': 'in'}]}}", "[0].operator: in: ")]
    [InlineData("{'namespaceSelector': {'matchExpressions': [{'key': 'a', 'operator': 'In'}]}}", "needs values")]
    [InlineData("{'ipBlock': {'cidr': '192.0.2.1'}}", ".ipBlock.cidr: 192.0.2.1: ")]
    [InlineData("{'ipBlock': {'cidr': '192.0.2.0/24', 'except': ['fd00::/64']}}", ".ipBlock.except: fd00::/64: ")]
    [InlineData("{'ipBlock': {'cidr': '192.0.2.0/24'}, 'podSelector': {}}", "an entry of its own")]
    public void A_peer_that_is_not_valid_is_named(string peer, string words)
    {
        RedisClusterValidation.TryValidate(Cluster($"{{'clients': [{peer}]}}"), out var errors);

        Assert.StartsWith("spec.networkPolicy.clients[0]", Assert.Single(errors).Field);
        Assert.Contains(words, $"{errors[0]}");
    }

    [Theory]
    [InlineData("null", "{'podSelector': {}}", true)]
    [InlineData("null", "{'podSelector': {}, 'ingress': [{'from': [{'podSelector': {}}]}]}", true)]
    [InlineData("null", "{'podSelector': {}, 'policyTypes': ['Egress']}", false)]
    [InlineData("null", "{'podSelector': {'matchLabels': {'app': 'other'}}}", false)]
    [InlineData("null", "{'podSelector': {}, 'ingress': [{'ports': [{'port': 8080}]}]}", false)]
    [InlineData(Empty, "{'podSelector': {}}", false)]
    public void The_doctor_says_when_a_closed_namespace_is_opened(string field, string theirs, bool warns)
    {
        var ours = Cluster(field).Spec.NetworkPolicy;
        var given = Given.Cluster(1, 0).MadeFrom(spec => spec with { NetworkPolicy = ours });
        var policy = Read<V1NetworkPolicy>($"{{'metadata': {{'name': 'theirs'}}, 'spec': {theirs}}}");

        var findings = NetworkPolicyCheck.Find(new Examination(given.Build()) { Policies = [policy] });

        Assert.Equal(warns, findings.Any());
    }

    static RedisCluster Cluster(string field) => Read<RedisCluster>($$"""
        {'metadata': {'name': 'orders', 'namespace': 'shop', 'uid': 'uid'},
         'spec': {'shards': 1, 'image': 'redis:7.0', 'metrics': {'enabled': true}, 'networkPolicy': {{field}} } }
        """);

    static T Read<T>(string text)
        where T : class, IKubernetesObject<T> => JsonSerializer.Deserialize(text.Replace('\'', '"'), T.JsonTypeInfo)!;
}
