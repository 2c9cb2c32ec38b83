using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Reconcilers.Objects;

/// <summary>A certificate and its issuers up to a trusted root, with every signature checked.</summary>
/// <param name="Links">The certificate first, the root last.</param>
/// <param name="From">The time from which all certificates in the chain are valid.</param>
/// <param name="Until">The earliest expiry of any certificate in the chain.</param>
sealed record CertificateChain(IReadOnlyList<PemCertificate> Links, DateTimeOffset From, DateTimeOffset Until)
{
    /// <summary>
    /// Returns a certificate's chains, the longest-lived first. There are several if a root was renewed with the same
    /// key. Validity dates are ignored here, and checked in every reconcile.
    /// </summary>
    /// <param name="presented">The certificate, and the intermediates that servers send with it.</param>
    /// <param name="trusted">The trusted roots, which may be mixed with intermediates.</param>
    /// <param name="errors">The verification errors for the roots whose names match.</param>
    public static List<CertificateChain> FindAll(
        IReadOnlyList<PemCertificate> presented, IReadOnlyList<PemCertificate> trusted, out List<string> errors)
    {
        var issuers = presented[0].FindIssuers([.. trusted, .. presented.Skip(1)]);
        var loaded = issuers.Prepend(presented[0]).Distinct().ToLookup(link => link, link => link.Load());
        var chains = new List<CertificateChain>();
        var leaf = loaded[presented[0]].Single();
        errors = [];

        // Try one root at a time, as X509Chain only uses the first of several roots with the same name.
        foreach (var root in issuers.Where(issuer => issuer.IsRoot && trusted.Contains(issuer)))
        {
            using var chain = new X509Chain { ChainPolicy = TrustedRoots.PolicyOf("") };
            chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
            chain.ChainPolicy.VerificationTime = leaf.NotAfter.AddSeconds(-1);
            chain.ChainPolicy.CustomTrustStore.Add(loaded[root].Single());
            var intermediates = issuers.Where(link => !link.IsRoot || !trusted.Contains(link));
            chain.ChainPolicy.ExtraStore.AddRange(intermediates.SelectMany(link => loaded[link]).ToArray());
            var isValid = chain.Build(leaf);
            var links = chain.ChainElements.Select(element => element.Certificate).ToList();
            if (isValid)
            {
                chains.Add(new CertificateChain(
                    [.. links.Select(link => loaded.First(one => one.Single().Thumbprint == link.Thumbprint).Key)],
                    links.Max(link => link.NotBefore.ToUniversalTime()),
                    links.Min(link => link.NotAfter.ToUniversalTime())));
            }

            errors.AddRange(chain.ChainStatus.Select(status => status.StatusInformation.Trim()).Except(errors));
            links.ForEach(link => link.Dispose());
        }

        loaded.SelectMany(one => one).ToList().ForEach(link => link.Dispose());
        return [.. chains.OrderByDescending(chain => chain.Until)];
    }
}
