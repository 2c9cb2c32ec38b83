using Slotwise.Entities;
using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Encryption;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Access.GivenGateway;

namespace Slotwise.Reconcilers.Tests.Access;

public sealed class ExposedConditionTests
{
    const string Pod = "orders-1-0";

    static readonly RedisClusterAccess Named = Balancers with { Hostname = "{pod}.example" };

    static readonly Dictionary<string, (Given Given, string Verdict, string Words)> Table = new()
    {
        ["all is confirmed"] = (Three(), "True Exposed", "spec.auth is not enabled"),
        ["nothing exists yet"] = (Given.Cluster(3, 0).Asking(Named), "False GatewayStarting", "Deployment orders-gateway"),
        ["an address is not checked yet"] = (Three().Answers(Pod, RouteResult.NotProbedYet, isLasting: false), "False Publishing", "checked"),
        ["a new operator has not checked it yet"] = (AfterAPass(Three()).Answers(Pod, RouteResult.NotProbedYet, isLasting: false), "True Exposed", "leads to it"),
        ["a name is new"] = (Three().Answers(Pod, RouteResult.UnknownName, isLasting: false), "False Publishing", "checked"),
        ["a name stays unknown"] = (
            Three().Answers(Pod, RouteResult.UnknownName), "False HostnameNotResolved",
            "orders-1-0.example:6379, the address for pod orders-1-0, does not resolve: make the name lead to 203.0.113.2 (Service orders-1-0-external)"),
        ["a name leads to another pod"] = (AfterAPass(Three()).Answers(Pod, RouteResult.UnexpectedReply, asPod: "orders-2-0"), "False WrongPod", "for pod orders-1-0, leads to pod orders-2-0"),
        ["it leads to another cluster"] = (Three().Answers(Pod, RouteResult.UnexpectedReply, asPod: "other-0-0"), "False WrongPod", "another RedisCluster"),
        ["it leads to another program"] = (Three().Answers(Pod, RouteResult.UnexpectedReply), "False WrongPod", "another program"),
        ["pods are kept out"] = (Three().Answers(Pod, RouteResult.NoReply), "True Unconfirmed", "no answer at 1 of 4, such as orders-1-0.example:6379 for pod orders-1-0"),
        ["a load balancer is gone"] = (AfterAPass(Three()).Pending("orders-1-0-external", minutes: 60), "False LoadBalancerPending", "for pod orders-1-0 has no address"),
        ["a Service is gone"] = (AfterAPass(Three()).Service("orders-1-0-external", _ => null), "False AddressPending", "for pod orders-1-0 does not exist"),
        ["an address changes during a pause"] = (
            AfterAPass(Given.Cluster(3, 0).Exposed(Balancers)).Then(spec => spec with { Paused = true }).Service("orders-external", one => one with { Status = new(new([new("198.51.100.1")])) }),
            "False Publishing", "spec.paused"),
        ["the certificate lacks the names"] = (
            Given.Cluster(3, 0).WantsTls().CertificateIs(GivenTls.Secret(GivenTls.First)).OffersTls(GivenTls.First).EncryptsLinks().Exposed(Named),
            "False NotInCertificate", "not valid for orders-0-0.example, the address for pod orders-0-0: put one with that name into Secret orders-tls"),
    };

    public static TheoryData<string> Rows => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Rows))]
    public void It_names_the_pod_and_the_cluster_stays_ready(string situation)
    {
        var (given, verdict, words) = Table[situation];
        var conditions = StatusOf(given.Build()).Conditions.ToDictionary(condition => condition.Type);

        Assert.Equal(verdict, $"{conditions[Conditions.Exposed].Status} {conditions[Conditions.Exposed].Reason}");
        Assert.Contains(words, conditions[Conditions.Exposed].Message, StringComparison.Ordinal);
        Assert.Equal("True", conditions[Conditions.Ready].Status);
    }

    [Fact]
    public void Old_Services_get_time_for_their_first_load_balancers()
    {
        var changed = AfterAPass(Given.Cluster(3, replicas: 0).Exposed(NodePorts)).Then(Balancers);

        Assert.Empty(ExposeServers.Plan(changed.Build()).Refusals);
        Assert.NotEmpty(ExposeServers.Plan(AfterAPass(changed).Observed(seen => seen with { At = seen.At.AddMinutes(6) }).Build()).Refusals);
    }

    [Fact]
    public void The_status_has_the_address_of_the_first_connection()
    {
        Assert.Equal("orders.example:6379", StatusOf(Three().Build()).ExternalAddress);
        Assert.Null(StatusOf(Three().Then(access: null).Build()).ExternalAddress);
    }

    static Given Three() => Given.Cluster(3, replicas: 0).Exposed(Named);

    static Given AfterAPass(Given given) => given.Observed(seen => seen with { Cluster = seen.Cluster with { Status = StatusOf(new ClusterView(seen)) } });

    static RedisClusterStatus StatusOf(ClusterView view)
    {
        var result = ExposeServers.Plan(view);
        return StatusBuilder.Build(view, new(result.Steps, result.Waits, result.Refusals), []);
    }
}
