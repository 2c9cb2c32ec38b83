using System.Security.Cryptography.X509Certificates;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Access;

/// <summary>
/// Finds published addresses that look wrong from the operator's network. External clients may use other DNS servers
/// and may verify another name, so these are only warnings: no address is withdrawn, and nothing is blocked.
/// </summary>
public static class AddressWarnings
{
    public static IReadOnlyList<(string Reason, string Message)> Find(ClusterView view) =>
        view.Observation.Published is { } published
            ? [.. published.Reachable.SelectMany(way => FindMisleading(view, published, way)), .. FindUncertified(view)]
            : [];

    static IEnumerable<(string, string)> FindMisleading(ClusterView view, PublishedRoutes published, GatewayRoute way)
    {
        if (view.Observation.Gateway.CheckOf(published.Ask(way)) is not { IsLasting: true } check)
        {
            return [];
        }

        var service = $"Service {ExternalServices.NameOf(view.Observation.Key.Name, way)}";
        var balancer = Routes.BalancerOf(Routes.Of(view).FirstOrDefault(route => route.Way.Pod == way.Pod)?.Service);
        var right = balancer is null ? "the nodes" : $"{balancer} ({service})";
        var subject = $"{check.Question.Address}, the address for {Route.TargetOf(way)},";
        var remedy = view.Spec.Access!.Hostname is { } name
            ? $"make the name lead to {right}, or correct spec.access.hostname, which is {name}"
            : check.Result == RouteResult.UnknownName
                ? $"the name of a new load balancer takes minutes; if it lasts, see the events of {service}"
            : $"correct what forwards that address, or delete {service} to get another one";
        return check.Result switch
        {
            RouteResult.UnknownName => [("HostnameNotResolved", $"{subject} does not resolve: {remedy}")],
            RouteResult.OtherAnswer => [("WrongPod", $"{subject} leads to {Reached(published, check)}: {remedy}")],
            _ => [],
        };
    }

    static string Reached(PublishedRoutes published, RouteCheck check)
    {
        var reached = published.Settings.Routes.FirstOrDefault(way =>
            check.Answer.Contains(published.Settings.MarkOf(way), StringComparison.Ordinal));
        return reached is { Pod: { } pod } ? $"pod {pod}"
            : reached is not null ? "any pod"
            : check.Answer.Length > 0 ? "another RedisCluster"
            : "another program";
    }

    static List<(string, string)> FindUncertified(ClusterView view)
    {
        if (view.Observation.Published is not { Settings.Tls: { } tls } published || view.Spec.Tls is not { } spec)
        {
            return [];
        }

        var remedy = spec.CertManager is null
            ? $"put one with that name into Secret {spec.SecretName}, or set spec.access.hostname to a name that it has"
            : "cert-manager is asked for one with that name";
        return view.Lasting.GetOrDerive<List<(string, string)>>(nameof(AddressWarnings), published.Stamp, () =>
        {
            using var certificate = X509Certificate2.CreateFromPem(tls.Certificate);
            return
            [
                .. from way in published.Reachable
                   where Uri.CheckHostName(way.Host) == UriHostNameType.Unknown
                       || !certificate.MatchesHostname(way.Host!, allowCommonName: false)
                   let subject = $"{way.Host}, the address for {Route.TargetOf(way)}"
                   select ("NotInCertificate", $"the certificate is not valid for {subject}: {remedy}"),
            ];
        });
    }
}
