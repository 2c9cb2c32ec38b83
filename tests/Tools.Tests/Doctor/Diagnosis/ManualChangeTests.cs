using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Tools.Doctor.Diagnosis;
using Slotwise.Tools.Plan;

namespace Slotwise.Tools.Tests.Doctor.Diagnosis;

/// <summary>What a restart would lose, beside the healthy cases that look like it.</summary>
public sealed class ManualChangeTests
{
    const string ByHand = "user app on #1 ~* +@all";

    [Theory]
    [InlineData(ByHand, "user app was created by hand on orders-0-0")]
    [InlineData("user a\u001bb on #1", @"user a\x1bb was created by hand")]
    [InlineData("user slotwise-mine on #1", "user slotwise-mine was created by hand")]
    [InlineData("user default on #1 ~* &* +@all", "default was restricted by hand on orders-0-0")]
    [InlineData("user default on nopass ~* &* +@all -keys", "default was restricted by hand")]
    [InlineData("user default off nopass ~* &* +@all", "default was restricted by hand")]
    [InlineData("user default on nopass sanitize-payload ~* &* alldbs +@all", null)]
    [InlineData("user slotwise-operator on #1 ~* +ping", null)]
    [InlineData("user slotwise-exporter on #1 +info", null)]
    public void A_user_that_the_ACL_file_lacks_is_named(string line, string? words)
    {
        var view = Given.Cluster(3).Build();

        AssertNames(words, ManualUsers.Find(view, Facts(view, line)).Select(change => change.Problem));
    }

    [Fact]
    public void A_user_that_the_spec_is_about_to_adopt_is_not_named()
    {
        var user = new RedisClusterUser { Name = "app", PasswordSecrets = [new() { Name = "app" }] };
        var view = Given.Cluster(3).Wants(spec => spec with { Users = [user] }).Build();

        Assert.Empty(ManualUsers.Find(view, Facts(view, ByHand)));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(OldLogin.Deleted)]
    [InlineData(OldLogin.New)]
    public void A_user_that_the_operator_has_created_is_not_named_after_it_left_the_spec(string? note)
    {
        var stored = note is null
            ? ClientUsers.Unrestricted with { Users = [.. ClientUsers.Unrestricted.Users, AclUser.Parse(ByHand)!] }
            : ClientUsers.Unrestricted with { OldLogins = [new("app", note, Given.Now)] };
        var view = Storing(stored);

        Assert.Empty(ManualUsers.Find(view, Facts(view, ByHand)));
    }

    [Fact]
    public void A_password_in_its_grace_period_is_not_named()
    {
        const string Line = "user default on #1 #2 ~* &* +@all";
        var view = Storing(new([AclUser.Parse(Line)!], [new(AclUser.Default, "#1", Given.Now)]));

        Assert.Empty(ManualUsers.Find(view, Facts(view, Line)));
    }

    [Theory]
    [InlineData(ActionKind.ReplacePod, "orders-0-0", "Warning: user app was created by hand on orders-0-0")]
    [InlineData(ActionKind.RemovePods, "orders-0-0", "Warning: user app")]
    [InlineData(ActionKind.AddPods, "orders-0-2", "new pods lack it")]
    [InlineData(ActionKind.RemovePods, "orders-2-1", null)]
    [InlineData(ActionKind.Handover, "orders-0-0", null)]
    public void A_plan_warns_only_if_a_pod_will_lack_the_user(ActionKind kind, string pod, string? words)
    {
        var view = Given.Cluster(3).Build();

        AssertNames(
            words, ManualChangeWarnings.Warn(Doing(kind, pod), view, view.Observation.Cluster, Facts(view, ByHand)));
    }

    [Fact]
    public void A_plan_says_whose_users_it_could_not_read()
    {
        var view = Given.Cluster(3).Build();
        var facts = Facts(view, ByHand);
        facts["orders-0-0"] = facts["orders-0-0"] with { Users = null };

        var warnings = ManualChangeWarnings.Warn(
            Doing(ActionKind.ReplacePod, "orders-0-0"), view, view.Observation.Cluster, facts);

        AssertNames("The users of orders-0-0 could not be read", warnings);
    }

    [Theory]
    [InlineData("1000", "timeout", "slowlog-log-slower-than was set by hand")]
    [InlineData("10000", "timeout", null)]
    [InlineData("1000", "slowlog-log-slower-than", null)]
    [InlineData("1000", "commandlog-execution-slower-than", null)]
    public void A_plan_names_a_setting_unless_the_change_puts_it_into_the_spec(
        string value, string planned, string? words)
    {
        var present = Given.Cluster(3).Build().Observation.Cluster;
        var config = new Dictionary<string, IntOrString> { [planned] = value };
        var view = Given.Cluster(3).Wants(spec => spec with { Config = config }).Build();
        var running = new Dictionary<string, string> { ["slowlog-log-slower-than"] = value };
        var facts = view.Members.ToDictionary(
            member => member.Pod.Name, member => new ServerFacts(member.Server.Info) { Users = [], Config = running });

        AssertNames(words, ManualChangeWarnings.Warn(Doing(ActionKind.ReplacePod, "orders-1-1"), view, present, facts));
    }

    static ClusterView Storing(ClientUsers users) => Given.Cluster(3).Observed(seen => seen with
    {
        Objects = seen.Objects with
        {
            Secrets = [GivenObjects.Live(Credentials.BuildSecret(seen.Cluster, "one", "two", users))],
        },
    }).Build();

    static Forecast Doing(ActionKind kind, string pod) =>
        new() { Actions = [new(Step: null!, kind, Text: "", Reason: "") { Pods = [pod] }] };

    /// <summary>Only the server of orders-0-0 has the user.</summary>
    static Dictionary<string, ServerFacts> Facts(ClusterView view, string user) => view.Members.ToDictionary(
        member => member.Pod.Name,
        member => new ServerFacts(member.Server.Info)
        {
            Users = member.Pod.Name == "orders-0-0" ? [AclUser.Parse(user)!] : [],
        });

    static void AssertNames(string? words, IEnumerable<string> found)
    {
        if (words is null)
        {
            Assert.Empty(found);
        }
        else
        {
            Assert.Contains(words, Assert.Single(found));
        }
    }
}
