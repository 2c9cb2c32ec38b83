using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Users;
using static Slotwise.Reconcilers.Tests.Users.GivenAccess;

namespace Slotwise.Reconcilers.Tests.Users;

public sealed class ManageUsersTests
{
    const string SetDefault = "set the users default on running servers";
    const string SetApp = "set the users app on running servers";
    const string TryApp = "try spec.users[app].rules on orders-0-1";

    static readonly string One = ClientUsers.Hash("one");
    static readonly string Two = ClientUsers.Hash("two");

    static readonly RuleTable Table = new(view =>
        RuleResult.Join([ManageUsers.Plan(view), RunCanaries.Plan(view, NewRules.Of) with { Waits = [] }]))
    {
        { "the spec says nothing of users", Given.Cluster(3) },
        { "every server has the password", Protected(One).SecretHolds("one") },
        { "the Secret has not been read yet", Protected(One) },
        { "the password was replaced", Protected(One).SecretHolds("two"), SetDefault },
        {
            "the old password is accepted for an hour",
            Protected(Both, new OldLogin(AclUser.Default, One, Given.Now.AddMinutes(-59))).SecretHolds("two")
        },
        {
            "the hour is over",
            Protected(Both, new OldLogin(AclUser.Default, One, Given.Now.AddMinutes(-61))).SecretHolds("two"),
            SetDefault
        },
        {
            "clients without a password are served for an hour",
            Protected(AclUser.NoPassword, NoPassword(minutesAgo: 59)).SecretHolds("one")
        },
        {
            "the password is not demanded after that before the pods' files have it",
            Protected(AclUser.NoPassword, NoPassword(minutesAgo: 61)).SecretHolds("one")
        },
        { "the field is taken out of the spec", Given.Cluster(3).HasUsers(Default(One)) },
        {
            "passwords are switched off",
            Given.Cluster(3).HasUsers(Default(One)).Wants(spec => spec with { Auth = new() { Enabled = false } }),
            SetDefault
        },
        {
            "nobody is served without a password any more, and the Secret with it is missing",
            Protected(AclUser.NoPassword, NoPassword(minutesAgo: 61)).SecretHolds(null),
            "refuses: PasswordMissing"
        },
        { "the Secret is missing", Protected(One).SecretHolds(null), "refuses: PasswordMissing" },
        { "the Secret has another key", Protected(One).SecretHolds("one", key: "pass"), "refuses: PasswordMissing" },
        { "the password is empty", Protected(One).SecretHolds("\n"), "refuses: PasswordMissing" },
        { "the password is too long for a login", Protected(One).SecretHolds(new string('x', 16385)), "refuses: PasswordMissing" },
        {
            "a new user is recorded first",
            Given.Cluster(3).HasUsers(ClientUsers.Unrestricted).Wants(App).SecretHolds("one")
        },
        { "a new user was noted", Given.Cluster(3).HasUsers(WithNewApp).Wants(App).SecretHolds("one"), TryApp },
        { "a user has other rules than before", WithApp("~* +@write").Wants(App).SecretHolds("one"), TryApp },
        { "a user is as it should be", WithApp("~* +@read").Wants(App).SecretHolds("one") },
        { "a user is taken out of the spec", WithApp("~* +@read"), SetApp },
        {
            "a new user is taken out of the spec before it was in the file",
            Given.Cluster(3).HasUsers(WithNewApp).HasApp("orders-1-0"),
            SetApp
        },
        {
            "a container restarted with the file that still had a deleted user",
            Given.Cluster(3).HasUsers(Deleted(minutesAgo: 9)).HasApp("orders-1-0"),
            SetApp
        },
        {
            "somebody made a user by hand",
            Given.Cluster(3).HasUsers(Deleted(minutesAgo: 11)).HasApp("orders-1-0")
        },
        { "the spec is invalid", Protected(One).SecretHolds("two").Wants(spec => Auth(spec) with { Shards = 0 }) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    static string Both => string.Join(' ', new[] { One, Two }.Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>All pods share the file, and an older server does not start with a rule that it does not know.</summary>
    [Fact]
    public void Rules_get_into_the_file_when_every_server_has_taken_them()
    {
        var given = WithApp("~* +@read").Wants(App).SecretHolds("one").Observed(observation => observation with
        {
            Objects = observation.Objects with { Secrets = [WithOldRules(observation.Objects.Secrets[0])] },
        });
        Assert.Equal("~* +@read", UserState.Of(given.Build()).File.Find("app")!.Rules);

        given.Pod("orders-1-0", pod => pod with
        {
            Server = pod.Server! with { Users = [.. pod.Server.Users!.Where(user => user.Name != "app")] },
        });
        Assert.Equal("~* +@write", UserState.Of(given.Build()).File.Find("app")!.Rules);

        var withoutServers = Given.NewServers(3).Wants(App).SecretHolds("one")
            .Observed(observation => observation with { Pods = [] });
        Assert.Null(UserState.Of(withoutServers.Build()).File.Find("app"));
    }

    [Fact]
    public void A_password_with_a_line_break_at_its_end_is_valid_with_and_without_it()
    {
        var view = Protected(One).SecretHolds("päss #1>'\"\r\n").Build();

        var login = UserState.Of(view).Users.Single(user => user.Name == AclUser.Default).PasswordHashes;

        Assert.Equal(
            new[] { ClientUsers.Hash("päss #1>'\"\r\n"), ClientUsers.Hash("päss #1>'\"") }.Order(StringComparer.Ordinal),
            login.Where(word => word != One));
    }

    static OldLogin NoPassword(int minutesAgo) =>
        new(AclUser.Default, AclUser.NoPassword, Given.Now.AddMinutes(-minutesAgo));

    static Given Protected(string login, params OldLogin[] old) =>
        Given.Cluster(3).HasUsers(Default(login, old)).Wants(Auth);

    static V1Secret WithOldRules(V1Secret secret)
    {
        var file = Credentials.Read(secret, CredentialKeys.AclFile.Name)!;
        var old = file.Replace("+@read", "+@write", StringComparison.Ordinal);
        var data = new SortedDictionary<string, byte[]>(secret.Data!.ToDictionary(), StringComparer.Ordinal)
        {
            [CredentialKeys.AclFile.Name] = Encoding.UTF8.GetBytes(old),
        };
        return secret with { Data = data };
    }

    static ClientUsers WithNewApp =>
        ClientUsers.Unrestricted with { OldLogins = [new("app", OldLogin.New, Given.Now)] };

    static ClientUsers Deleted(int minutesAgo) =>
        ClientUsers.Unrestricted with { OldLogins = [new("app", OldLogin.Deleted, Given.Now.AddMinutes(-minutesAgo))] };

    static Given WithApp(string rules) => Given.Cluster(3).HasUsers(new ClientUsers(
        [.. ClientUsers.Unrestricted.Users, new AclUser("app", One, rules)], []));

    static RedisClusterSpec App(RedisClusterSpec spec) => spec with
    {
        Users =
        [
            new RedisClusterUser
            {
                Name = "app",
                PasswordSecrets = [new SecretKeyReference { Name = SecretName }],
                Rules = "~* +@read",
            },
        ],
    };
}
