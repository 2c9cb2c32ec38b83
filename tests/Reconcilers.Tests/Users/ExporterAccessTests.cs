using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;
using static Slotwise.Reconcilers.Tests.Observed.GivenExporters;

namespace Slotwise.Reconcilers.Tests.Users;

/// <summary>The user of the exporters comes before the first of them and goes after the last.</summary>
public sealed class ExporterAccessTests
{
    const string AddsPassword = "the Secret gets the password";
    const string RemovesPassword = "the Secret loses the password";
    const string Sets = "sets slotwise-exporter on 6 servers";

    static readonly AclUser User = Credentials.OptionalUser(Credentials.ExporterUser, "figures")[0];

    static readonly AclUser ByHand = new(AclUser.Default, ClientUsers.Hash("by hand"), AclUser.AllRules);

    static readonly RuleTable Table = new(Decide)
    {
        { "the spec has no metrics", Given.Cluster(3) },
        { "they are disabled", Given.Cluster(3).Wants(spec => spec with { Metrics = new() }) },
        { "they are switched on", Given.Cluster(3).Wants(WithMetrics), AddsPassword },
        { "the password was lost", Given.Cluster(3).MadeFrom(WithMetrics), AddsPassword },
        { "servers lack the user, and have a password that somebody set by hand", ServersHave(Exporting(), ByHand), Sets },
        { "servers have the user", ServersHave(Exporting(), ByHand, User) },
        { "they are switched off, and pods still have exporters", ServersHave(Exporting().Wants(NoMetrics).Rolled(0).Rolled(1).Rolled(2), User) },
        {
            "they are switched off, and a StatefulSet would still make one",
            ServersHave(Removed().StatefulSet(2, _ => Exporting().Build().StatefulSet(2)), User)
        },
        { "the last exporter is gone", ServersHave(Removed(), User), "deletes slotwise-exporter on 6 servers" },
        { "the last pod is not there yet", Removed().Server("orders-2-1", pod => pod.Exists = false) },
        {
            "the last pod has not started yet",
            Removed().Silent("orders-2-1").Server("orders-2-1", pod => pod.Container = new() { Name = ClusterNames.RedisContainer })
        },
        { "no server has the user any more", ServersHave(Removed(), ByHand), RemovesPassword },
    };

    public static IEnumerable<TheoryDataRow<string>> Situations => Table.Rows;

    [Theory]
    [MemberData(nameof(Situations))]
    public void The_operator_decides(string situation) => Table.Check(situation);

    static Given Removed() => Given.Cluster(3).HasExporterPassword();

    static Given ServersHave(Given given, params AclUser[] users) => given.Observed(observation =>
    {
        var secret = observation.Objects.Secrets[0];
        var notes = new SortedDictionary<string, string>(secret.Metadata.Annotations!.ToDictionary(), StringComparer.Ordinal)
        {
            [ReportedRules.Annotation.Name] = ReportedRules.Of(null).With(User, User).ToString(),
        };
        return observation with
        {
            Objects = observation.Objects with { Secrets = [secret with { Metadata = secret.Metadata with { Annotations = notes } }] },
            Pods = [.. observation.Pods.Select(pod => pod with { Server = pod.Server! with { Users = users } })],
        };
    });

    static IEnumerable<string> Decide(ClusterView view) =>
    [
        .. EnsureObjects.Plan(view).Steps.OfType<ApplyCredentials>().Select(step => step.Users.Contains(Credentials.ExporterUser) ? AddsPassword : RemovesPassword),
        .. ManageUsers.Plan(view).Steps.SelectMany(step => step is not SetUsers set ? [step.Description] : (string[])
        [
            .. set.Changes.Select(change => $"sets {change.User} on {change.Servers.Count} servers"),
            .. set.Surplus.Select(user => $"deletes {user} on {set.WithSurplus.Count} servers"),
        ]),
    ];
}
