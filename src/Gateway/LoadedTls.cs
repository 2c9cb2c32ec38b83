using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>The certificates of the settings, parsed once for all handshakes with clients and servers.</summary>
sealed class LoadedTls
{
    readonly GatewayTls _texts;
    readonly X509Certificate2Collection _pinned = [];
    readonly string _pinnedText;
    readonly Identity _current;
    readonly Identity? _former;

    /// <exception cref="CryptographicException">A certificate or key cannot be parsed.</exception>
    public LoadedTls(GatewayTls texts, LoadedTls? former)
    {
        _texts = texts;
        _ = Policy(); // Invalid roots fail here instead of in every handshake.
        var identity = new ClientCertificate(texts.Certificate, texts.Key);
        _current = new Identity(identity, identity.Load());
        _former = former?._current.Texts == _current.Texts ? former._former : former?._current;
        _pinnedText = $"{texts.Certificate}\n{_former?.Texts.Certificate}";
        _pinned.ImportFromPem(_pinnedText);
        Identities = _former is null ? [_current, null] : [_current, _former, null];
    }

    /// <summary>
    /// The client certificates to try with a server, in order; null means none. Servers get new files at a different
    /// time than the gateway, and reject a certificate that has expired or whose root they do not trust yet.
    /// </summary>
    public IReadOnlyList<Identity?> Identities { get; }

    /// <summary>Returns the options for the handshake with a client.</summary>
    public SslServerAuthenticationOptions ForClient() => new()
    {
        ServerCertificateContext = _current.Context,
        ClientCertificateRequired = _texts.ClientCertificates != ClientCertificates.None,
        RemoteCertificateValidationCallback = IsTrustedClient,
        CertificateChainPolicy = Policy(),
        AllowRenegotiation = false,

        // A resumed session lacks the intermediate certificates that the client sent.
        AllowTlsResume = _texts.ClientCertificates == ClientCertificates.None,
    };

    /// <summary>Returns the options for connecting to a server on behalf of a client.</summary>
    public SslClientAuthenticationOptions ForServer(string hostname, Identity? identity) => new()
    {
        TargetHost = hostname,
        ClientCertificateContext = identity?.Context,
        CertificateChainPolicy = Policy(),
        RemoteCertificateValidationCallback = IsTrustedServer,
    };

    /// <summary>Returns the TLS options for connecting to a Redis server as the gateway's own user.</summary>
    public RedisTls ForLogin(string hostname, Identity? identity) =>
        new(_texts.Authorities) { ServerName = hostname, Certificate = identity?.Texts, Pinned = _pinnedText };

    X509ChainPolicy Policy() => TrustedRoots.PolicyOf(_texts.Authorities);

    bool IsTrustedClient(object sender, X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors) =>
        TrustedRoots.Accepts(presented, chain, errors)
        || (presented is null && _texts.ClientCertificates != ClientCertificates.Required);

    /// <summary>Validates a server's certificate. The cluster's own is trusted even after it has expired.</summary>
    bool IsTrustedServer(object sender, X509Certificate? presented, X509Chain? chain, SslPolicyErrors errors) =>
        TrustedRoots.Accepts(presented, chain, errors)
        || (errors == SslPolicyErrors.RemoteCertificateChainErrors
            && _pinned.Any(known => known.RawDataMemory.Span.SequenceEqual(presented!.GetRawCertData())));

    /// <summary>A certificate with its key, both as text and parsed.</summary>
    public sealed record Identity(ClientCertificate Texts, SslStreamCertificateContext Context);
}
