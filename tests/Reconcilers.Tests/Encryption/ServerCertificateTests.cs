using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Testing;
using static Slotwise.Reconcilers.Tests.Encryption.GivenTls;

namespace Slotwise.Reconcilers.Tests.Encryption;

/// <summary>What is wrong with a certificate is said before any server gets it.</summary>
public sealed class ServerCertificateTests
{
    static readonly string[] Needed = ["orders-0-0.orders-nodes.default.svc", "orders.default.svc"];

    [Fact]
    public void A_certificate_that_fits_is_read_whole()
    {
        var read = ServerCertificate.Read(NewSecret(Authority), Needed, out var problem);
        Assert.Null(problem);
        Assert.Equal(Given.Now.AddDays(90), read!.Until);
        Assert.Equal(Given.Now.AddDays(-1), read.From);
    }

    [Theory]
    [InlineData(-0.5)]
    [InlineData(10)]
    [InlineData(80)]
    public void A_certificate_ends_with_its_root(double daysLeft)
    {
        using var authority = new TestAuthority(Given.Now, daysLeft);
        var read = Read(NewSecret(authority, daysLeft: 90));
        var files = new TlsFiles([]).With(read);

        Assert.Equal(Given.Now.AddDays(daysLeft), read.Until);
        Assert.True(files.IsValid(read.Id, read.Until.AddMinutes(-1)));
        Assert.False(files.IsValid(read.Id, read.Until.AddMinutes(1)));
    }

    [Fact]
    public void Two_certificates_have_two_ids() => Assert.NotEqual(First.Id, Renewed.Id);

    [Fact]
    public void What_does_not_fit_is_named()
    {
        using var other = new TestAuthority(Given.Now);
        var (certificate, key) = Authority.Issue(Needed);
        var (_, anotherKey) = Authority.Issue(Needed);
        AssertRefused("no key tls.key", Secret(certificate, "", Authority.Root));
        AssertRefused("no key ca.crt", Secret(certificate, key, ""));
        AssertRefused("tls.key is not the key of tls.crt", Secret(certificate, anotherKey, Authority.Root));
        AssertRefused("cannot be read as PEM", Secret("nonsense", key, Authority.Root));
        AssertRefused("no CA certificate in ca.crt signed it", Secret(certificate, key, other.Root));
        AssertRefused("usages \"server auth\" and \"client auth\"", NewSecret(Authority, Needed, onlyServers: true));
        AssertRefused("not valid for orders.default.svc", NewSecret(Authority, [Needed[0]]));
        AssertRefused("passphrase", Secret(certificate, key.Replace("PRIVATE", "ENCRYPTED PRIVATE", StringComparison.Ordinal), Authority.Root));
    }

    static void AssertRefused(string words, V1Secret secret)
    {
        Assert.Null(ServerCertificate.Read(secret, Needed, out var problem));
        Assert.Contains(words, problem, StringComparison.Ordinal);
    }
}
