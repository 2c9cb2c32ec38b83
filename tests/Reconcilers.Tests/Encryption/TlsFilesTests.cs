using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Testing;
using static Slotwise.Reconcilers.Tests.Encryption.GivenTls;

namespace Slotwise.Reconcilers.Tests.Encryption;

/// <summary>Large bundles of roots in a Secret of 1 MiB.</summary>
public sealed class TlsFilesTests
{
    /// <summary>What 64 users with rules of 4 KiB leave of a Secret.</summary>
    const int Room = (1 << 20) - (64 * 4500);

    static readonly Lazy<string[]> Others = new(() => [.. Enumerable.Range(0, 64).Select(NewRoot)]);

    [Theory]
    [InlineData(230, true)]
    [InlineData(230, false)]
    [InlineData(630, true)]
    [InlineData(630, false)]
    public void Renewals_in_a_row_fit_and_servers_get_every_root(int kibibytes, bool changesRoot)
    {
        var bundle = Bundle(kibibytes);
        var (stored, shown) = (new TlsFiles([]), new List<string>());
        for (var renewal = 0; renewal < 4; renewal++)
        {
            using var next = new TestAuthority(Given.Now);
            var authority = changesRoot ? next : Authority;
            var given = Read(authority, $"{bundle}\n{authority.Root}");
            shown.Add(given.Id);
            var roots = Settle(ref stored, given, shown);

            Assert.Contains(bundle, roots, StringComparison.Ordinal);
            Assert.All(shown, id =>
                Assert.True(ServerCertificate.ExpiryOf(stored.Find(id)!.Certificate, roots) > Given.Now));
            Assert.All(shown, id => Assert.True(stored.IsValid(id, Given.Now)));
            Assert.InRange(stored.ByName[CredentialKeys.AllRoots.Name].Length, 1, 4000);
            Assert.Contains(bundle, stored.ClientRoots, StringComparison.Ordinal);
        }

        // The former certificates are forgotten while the user's Secret is away.
        Assert.Contains(bundle, Settle(ref stored, given: null, shown[^1..]), StringComparison.Ordinal);
        Assert.Equal(shown[^1..], stored.Ids);
    }

    /// <summary>A pod may still have the file as it was cut, and its server would keep that for good.</summary>
    [Fact]
    public void A_certificate_that_comes_back_gets_its_roots_under_another_name()
    {
        var bundle = $"{Bundle(500)}\n{Authority.Root}";
        var (stored, first, second) = (new TlsFiles([]), Read(Authority, bundle), Read(Authority, bundle));
        Settle(ref stored, first, [first.Id]);
        Settle(ref stored, second, [first.Id]);

        Assert.Equal(bundle, Settle(ref stored, first, [first.Id]));
        Assert.True(stored.IsTrimmed(first.Id));
    }

    [Fact]
    public void More_roots_than_fit_are_refused_only_where_clients_may_need_them()
    {
        var (certificate, key) = Authority.Issue(["orders"]);
        var secret = Secret(certificate, key, $"{Bundle(700)}\n{Authority.Root}");

        Assert.Equal(Authority.Root, ServerCertificate.Read(secret, [], out _)!.Authorities);
        Assert.Null(ServerCertificate.Read(secret, [], out var problem, verifiesClients: true));
        Assert.Contains("over the limit of 640 with spec.tls.clientCertificates", problem, StringComparison.Ordinal);
    }

    /// <summary>An upgrade of the operator gives such servers no other certificate.</summary>
    [Fact]
    public void Files_as_issuers_write_them_are_stored_as_they_are()
    {
        var given = new ServerCertificate($"{First.Certificate}\n", $"{First.Key}\n",
            $"{Bundle(30)}\n{First.Authorities}\n", default, default);
        Assert.Equal(given.Id, GivenTls.Read(Secret(given)).Id);
    }

    /// <summary>Writes the files as passes do, until they stay the same.</summary>
    /// <returns>The roots that servers are given.</returns>
    static string Settle(ref TlsFiles stored, ServerCertificate? given, List<string> shown)
    {
        for (var pass = 0; pass < 4; pass++)
        {
            var files = given is null ? stored : stored.With(given);
            var id = files.Newest!;
            var name = files.NameOfRoots([id, .. shown.Where(other => files.HaveDifferentRoots(id, other))]);
            var next = files.Prune(shown, new TlsSettings(id, name, ClientCertificates.Required), shown[0]);
            Assert.InRange(next.ByName.Values.Sum(text => text.Length), 1, Room);
            if (next.ByName.SequenceEqual(stored.ByName))
            {
                return next.RootsOf(name)!;
            }

            stored = next;
        }

        throw new InvalidOperationException("the files change for ever");
    }

    static ServerCertificate Read(TestAuthority authority, string roots)
    {
        var (certificate, key) = authority.Issue(["orders"]);
        return ServerCertificate.Read(Secret(certificate, key, roots), [], out _, verifiesClients: true)!;
    }

    static string Bundle(int kibibytes)
    {
        var length = 0;
        return string.Join('\n', Others.Value.TakeWhile(root => (length += root.Length + 1) < kibibytes << 10));
    }

    /// <summary>Of some 12 KiB, as few large ones are read faster than many small ones.</summary>
    static string NewRoot(int number)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=other {number}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509Extension("1.2.3.4", new byte[8700], critical: false));
        using var root = request.CreateSelfSigned(Given.Now, Given.Now.AddDays(1));
        return root.ExportCertificatePem();
    }
}
