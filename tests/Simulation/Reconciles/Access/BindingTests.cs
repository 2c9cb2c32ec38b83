using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>The Secret that connects an application.</summary>
public sealed class BindingTests
{
    static readonly RedisClusterAuth Auth = new() { Enabled = true, PasswordSecret = new() { Name = "given" } };

    [Theory]
    [InlineData("p@ss/w%41:rd", "p%40ss%2Fw%2541%3Ard")]
    [InlineData("größe 7+#?", "gr%C3%B6%C3%9Fe%207%2B%23%3F")]
    [InlineData("typed\r\n", "typed")]
    public void The_uri_has_any_password(string password, string escaped)
    {
        var world = new ClusterCase();
        SetSecret(world, "given", password);

        world.Form(ClusterCase.NewCluster(1, 0, spec => spec with { Auth = Auth }));

        Assert.Equal($"redis://default:{escaped}@orders.default.svc:6379", Read(world, "uri"));
        Assert.Equal(Uri.UnescapeDataString(escaped), Read(world, "password"));
    }

    [Fact]
    public void Its_password_works_on_every_server_at_every_moment()
    {
        var world = ClusterCase.Formed(1, 1);
        Assert.Equal("redis://orders.default.svc:6379", Read(world, "uri"));
        world.Writing = () =>
            Assert.All(world.Servers, server => Assert.True(server.Users!.LetsIn("default", Read(world, "password"))));

        SetSecret(world, "given", "first");
        world.Change(spec => spec with { Auth = Auth with { GracePeriod = "5s" } });
        AssertBecomes("first");
        SetSecret(world, "given", "second");
        AssertBecomes("second");
        world.Delete<V1Secret>("given");
        AssertBecomes("second");
        world.Change(spec => spec with { Auth = null });
        AssertBecomes("second");
        world.Change(spec => spec with { Auth = new() { Enabled = false } });
        AssertBecomes("");

        void AssertBecomes(string password)
        {
            world.Run(30);
            Assert.Equal(password, Read(world, "password"));
        }
    }

    [Fact]
    public void It_follows_TLS_and_a_new_root()
    {
        var world = ClusterCase.Formed(1, 1);
        var tls = new RedisClusterTls { SecretName = Certificates.SecretName, Mode = TlsMode.Optional };
        world.Change(spec => spec with { Tls = tls });
        world.Run(5);
        Assert.Equal("false", Read(world, "ssl"));

        foreach (var name in (string[])[Certificates.First, Certificates.OfSecondRoot])
        {
            var certificate = Certificates.Secret("default", name);
            world.Create(certificate);
            world.RunUntil(
                () => Read(world, "ca.crt").Contains(Credentials.Read(certificate, "ca.crt")!.Trim()), within: 300);
            Assert.Equal("rediss://orders.default.svc:6381", Read(world, "uri"));
            Assert.All(world.Servers, server => Assert.Equal("6381", server.Config.Find("tls-port")));
        }

        world.Change(spec => spec with { Tls = null });
        world.Run(5);
        Assert.Equal("redis://orders.default.svc:6379", Read(world, "uri"));
    }

    [Fact]
    public void It_names_no_closed_port_while_required_TLS_is_switched_off()
    {
        var world = ClusterCase.Formed(1, 1);
        world.Create(Certificates.Secret("default", Certificates.First));
        world.Change(spec => spec with { Tls = new() { SecretName = Certificates.SecretName } });
        world.RunUntil(() => world.Servers.Count(server => server.Config.Find("port") == "0") == 2, within: 600);
        world.Settle();

        world.Change(spec => spec with { Tls = null });

        world.RunUntil(
            () =>
            {
                var (isTls, port) = (Read(world, "ssl") == "true", Read(world, "port"));
                Assert.All(world.Servers, one => Assert.Equal(port, one.Config.Find(isTls ? "tls-port" : "port")));
                return !isTls;
            },
            within: 600);
    }

    [Fact]
    public void A_strangers_Secret_of_its_name_stays_and_stalls_nothing()
    {
        var world = new ClusterCase();
        SetSecret(world, "orders-binding", "theirs");

        world.Form(ClusterCase.NewCluster(1, 0));

        Assert.Null(world.Status.Binding);
        Assert.Equal("False", world.Condition("Stalled").Status);
        Assert.Contains(world.Events, line => line.StartsWith("Warning BindingRefused", StringComparison.Ordinal));
        Assert.Equal(["password"], world.Caches.Secrets.Get(new("default", "orders-binding"))!.Data!.Keys);
    }

    [Fact]
    public void It_cannot_be_the_source_of_its_own_password()
    {
        var world = ClusterCase.Formed(1, 0);

        world.Change(spec => spec with { Auth = Auth with { PasswordSecret = new() { Name = "orders-binding" } } });
        world.Run(1);

        Assert.StartsWith("spec.auth.passwordSecret.name: orders-binding", world.Condition("Stalled").Message);
    }

    [Theory]
    [InlineData("cart", "^orders-binding-cart$")]
    [InlineData("Cart_v1.2", "^orders-binding-cart-v1-2-[0-9a-f]{6}$")]
    public void A_users_Secret_works_at_every_moment_and_goes_with_the_field(string name, string pattern)
    {
        var world = ClusterCase.Formed(1, 1);
        var secret = ClusterNames.BindingSecret("orders", name);
        var user = new RedisClusterUser { Name = name, PasswordSecrets = [new() { Name = "given" }], Binding = true };
        Assert.Matches(pattern, secret);
        world.Writing = () => Assert.All(world.Servers, server =>
            Assert.True(Find("password") is not { } password || server.Users!.LetsIn(Find("username")!, password)));

        world.Change(spec => spec with { Users = [user] });
        foreach (var password in (string[])["first", "second"])
        {
            SetSecret(world, "given", password);
            world.RunUntil(() => Find("uri") == $"redis://{name}:{password}@orders.default.svc:6379", within: 60);
        }

        world.Change(spec => spec with { Users = [user with { Binding = null }] });
        world.RunUntil(() => Find("uri") is null, within: 60);
        Assert.Equal("default", Read(world, "username"));

        string? Find(string key) => Credentials.Read(world.Caches.Secrets.Get(new("default", secret)), key);
    }

    [Fact]
    public void A_copy_that_somebody_has_made_for_a_user_stays()
    {
        var world = ClusterCase.Formed(1, 0);
        var own = world.Caches.Secrets.Get(new("default", "orders-binding"))!;

        world.Create(own with
        {
            Metadata = own.Metadata with { Name = "orders-binding-worker", Uid = null, ResourceVersion = null },
        });
        world.Run(90);

        Assert.NotNull(world.Caches.Secrets.Get(new("default", "orders-binding-worker")));
    }

    static string Read(ClusterCase world, string key) =>
        Encoding.UTF8.GetString(world.Caches.Secrets.Get(new("default", world.Status.Binding!.Name))!.Data![key]);

    static void SetSecret(ClusterCase world, string name, string password) => world.Create(new V1Secret
    {
        Metadata = new V1ObjectMeta { Name = name, NamespaceProperty = "default" },
        Data = new Dictionary<string, byte[]> { ["password"] = Encoding.UTF8.GetBytes(password) },
    });
}
