using System.Text.RegularExpressions;
using Slotwise.Entities.Crd;
using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Install;

/// <summary>
/// The roles grant what the code uses: less would break it, more would be a gift to whoever takes its token. Their rules are generated from
/// <see cref="OperatorRights"/>: <c>make manifests</c> runs this with <c>UPDATE_GOLDEN=1</c>.
/// </summary>
[Trait("Needs", "Linux")]
public sealed partial class RightsTests
{
    [Fact]
    public void The_role_grants_exactly_what_a_pass_uses() =>
        AssertGenerated("config/rbac/role.yaml", [.. OperatorRights.Reconciling, .. OperatorRights.Admission]);

    [Fact]
    public void The_chart_grants_the_same_in_two_parts()
    {
        AssertGenerated("charts/slotwise/templates/_rules.tpl", OperatorRights.Reconciling);
        AssertGenerated("charts/slotwise/templates/_admission.tpl", OperatorRights.Admission);
    }

    [Theory]
    [InlineData("config/rbac/leader_election_role.yaml")]
    [InlineData("charts/slotwise/templates/leader_election.yaml")]
    public void The_role_of_leader_election_grants_exactly_what_it_uses(string file) => AssertGenerated(file, OperatorRights.LeaderElection);

    [Theory]
    [InlineData("config/rbac/metrics.yaml")]
    [InlineData("charts/slotwise/templates/metrics.yaml")]
    public void The_role_for_scrapers_grants_exactly_the_reviews(string file) => AssertGenerated(file, OperatorRights.Metrics);

    [Theory]
    [InlineData("config/rbac/user_roles.yaml")]
    [InlineData("charts/slotwise/templates/user_roles.yaml")]
    public void The_roles_of_users_name_every_kind(string file)
    {
        var names = from resource in ResourceKind.All
                    let plural = resource.Kind.Plural
                    select resource.Scale is null ? plural : $"{plural}, {plural}/scale";
        var generated = Resources().Replace(Repository.Read(file), string.Join(", ", names));
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(Path.Combine(Repository.Root, file), generated);
        }

        Assert.Equal(2, Resources().Count(generated));
        Assert.Equal(generated, Repository.Read(file));
    }

    static void AssertGenerated(string file, IEnumerable<AccessRule> rules)
    {
        var generated = string.Concat(rules.Select(rule =>
            $"  - apiGroups: [{(rule.Group.Length == 0 ? "\"\"" : rule.Group)}]\n    resources: [{rule.Resource}]\n    verbs: [{string.Join(", ", rule.Verbs.Order(StringComparer.Ordinal))}]\n"));
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(Path.Combine(Repository.Root, file), Rules().Replace(Repository.Read(file), generated));
        }

        Assert.Equal(generated, Assert.Single(Rules().Matches(Repository.Read(file))).Value);
    }

    [GeneratedRegex(@"(?<=resources: \[).*(?=\])")]
    private static partial Regex Resources();

    [GeneratedRegex(@"^  - apiGroups.*\n(  .*\n)*", RegexOptions.Multiline)]
    private static partial Regex Rules();
}
