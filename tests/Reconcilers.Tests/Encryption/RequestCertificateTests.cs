using System.Globalization;
using Slotwise.Entities;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Encryption;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Access;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Testing;
using static Slotwise.Reconcilers.Tests.Encryption.GivenTls;

namespace Slotwise.Reconcilers.Tests.Encryption;

public sealed class RequestCertificateTests
{
    const string Apply = "apply Certificate orders-tls";

    static readonly string[] Addresses = ["10.96.0.7", "fd00::7"];

    static readonly RuleTable Table = new(RequestCertificate.Plan)
    {
        { "the user has a Secret of his own", Given.Cluster(1).WantsTls().CertificateIs(null) },
        { "nothing has been read yet", Asking() },
        { "only the Secret has been read yet", Asking().CertificateIs(Secret(First)) },
        { "there is no Secret, and maybe no cert-manager", Asking().CertificateIs(null), Apply },
        { "the Certificate was deleted", With(Asking().CertificateIs(Secret(First)), null), Apply },
        { "it is being issued", With(Asking().CertificateIs(null), Live("False", 5)), "waits: CertificateMissing" },
        { "it is not issued", With(Asking().CertificateIs(null), Live("False", 90)), "refuses: CertificateNotIssued" },
        { "it is issued", With(Asking().CertificateIs(Secret(First)), Live("True", 90, Secret(First))) },
        { "the issuer is another one", With(Asking("other").CertificateIs(Secret(First)), Live("True", 90)), Apply },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Fact]
    public void It_names_pods_and_Services_and_the_addresses_of_both_families()
    {
        var spec = Desired().Spec!;
        string[] names = ["orders", "orders.default.svc", "orders-9-1.orders-nodes.default.svc.cluster.local"];

        Assert.NotNull(ServerCertificate.Read(NewSecret(Authority, spec.DnsNames), names, out _));
        Assert.Equal(Addresses, spec.IpAddresses);
    }

    [Theory]
    [InlineData("{pod}.redis.example", "*.redis.example")]
    [InlineData("redis-{pod}.example", "redis-orders-0-0.example redis-orders-0-1.example redis-orders.example")]
    [InlineData(null, "203.0.113.0 203.0.113.1 203.0.113.2")]
    public void It_names_what_clients_outside_are_told(string? hostname, string added)
    {
        var given = Asking().Wants(spec => spec with { Tls = spec.Tls! with { Mode = TlsMode.Optional } }).CertificateIs(Secret(First))
            .Exposed(GivenGateway.Balancers with { Hostname = hostname });
        var (before, after) = (Desired().Spec!, ((ApplyObject<V1Certificate>)RequestCertificate.Plan(With(given, null).Build()).Steps[0]).Desired.Spec!);

        Assert.Equal(added.Split(' '), hostname is null ? after.IpAddresses!.Except(before.IpAddresses!) : after.DnsNames!.Except(before.DnsNames!));
    }

    [Fact]
    public void It_names_an_external_issuer()
    {
        var issuer = new CertManagerIssuer { Name = "ca", Kind = "AWSPCAIssuer", Group = "awspca.cert-manager.io" };
        var given = Asking().Wants(spec => spec with { Tls = new() { CertManager = issuer } }).CertificateIs(null);

        var step = Assert.IsType<ApplyObject<V1Certificate>>(RequestCertificate.Plan(given.Build()).Steps[0]);
        Assert.Equal(new("ca", "AWSPCAIssuer", "awspca.cert-manager.io"), step.Desired.Spec!.IssuerRef);
        Assert.Equal(new("internal", "Issuer", null), Desired().Spec!.IssuerRef);
    }

    [Theory]
    [InlineData(90, 365, "1080h0m0s")]
    [InlineData(46, 365, "552h0m0s")]
    [InlineData(30, 365, "360h0m0s")]
    [InlineData(1.0 / 24, 365, "30m0s")]
    [InlineData(1.0 / 240, 365, null)]
    [InlineData(360, 365, "2159h55m0s")]
    [InlineData(90, 80, "1200h0m0s")]
    [InlineData(90, -1, "2159h55m0s")]
    public void It_is_renewed_at_half_of_the_time_for_which_it_can_be_used(double days, double rootDays, string? before)
    {
        using var authority = new TestAuthority(Given.Now, rootDays);
        Assert.Equal(before, Desired(NewSecret(authority, daysAgo: 0, daysLeft: days)).Spec!.RenewBefore);
        Assert.Null(Desired().Spec!.RenewBefore);
    }

    /// <summary>cert-manager renews a root of 90 days after 60, and signs for 90 days whatever is left of it.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(44)]
    [InlineData(59)]
    public void A_cluster_always_has_a_valid_chain_under_a_root_that_is_renewed(double createdOnDay)
    {
        var renewals = 0;
        for (var day = createdOnDay; day < 365; renewals++)
        {
            var rootDaysLeft = 90 - (day % 60);
            using var authority = new TestAuthority(Given.Now, rootDaysLeft);
            var before = Desired(NewSecret(authority, daysAgo: 0, daysLeft: 90)).Spec!.RenewBefore!;
            var daysKept = 90 - (double.Parse(before.Split('h')[0], CultureInfo.InvariantCulture) / 24);

            Assert.InRange(daysKept, 1, rootDaysLeft * 2 / 3);
            day += daysKept;
        }

        Assert.InRange(renewals, 8, 16);
    }

    static Given Asking(string issuer = "internal") => Given.Cluster(1)
        .Wants(spec => spec with { Tls = new() { CertManager = new CertManagerIssuer { Name = issuer } } })
        .Observed(seen => seen with
        {
            Objects = seen.Objects with
            {
                Services = [Services.BuildClient(seen.Cluster) with { Spec = new() { ClusterIPs = Addresses } }],
            },
        });

    static Given With(Given given, V1Certificate? live) => given.Observed(seen => seen with
    {
        Certificates = new SortedDictionary<string, V1Certificate?> { [SecretName] = live },
    });

    static V1Certificate Desired(V1Secret? issued = null) => ((ApplyObject<V1Certificate>)RequestCertificate
        .Plan(With(Asking().CertificateIs(issued), null).Build()).Steps[0]).Desired;

    static V1Certificate Live(string ready, int seconds, V1Secret? issued = null) => ObjectApplier.Stamp(Desired(issued)) with
    {
        Status = new([new() { Type = "Ready", Status = ready, LastTransitionTime = Given.Now.AddSeconds(-seconds) }]),
    };
}
