using System.Collections.ObjectModel;
using System.Net.Security;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Win32.SafeHandles;
using Slotwise.Testing;

namespace Slotwise.Redis.Tests;

/// <summary>The nested classes stand for the SslStreamCertificateContext of other runtimes.</summary>
[SupportedOSPlatform("linux")]
[Trait("Needs", "Linux")]
public sealed class OpenSslContextsTests
{
    public static TheoryData<Type, string> Runtimes => new()
    {
        { typeof(Fields), "constructor" },
        { typeof(Context<FailingConstructor>), "constructor" },
        { typeof(Context<BareCertificate>), "field CertificateHandle" },
        { typeof(Context<OtherCertificate>), "field CertificateHandle" },
        { typeof(Context<NoKeyYet>), "field KeyHandle" },
        { typeof(Context<OtherTypeOfKey>), "field KeyHandle" },
        { typeof(Context<EmptyKey>), "field KeyHandle" },
        { typeof(Context<OtherKey>), "field KeyHandle" },
    };

    [Theory]
    [InlineData(typeof(SslStreamCertificateContext))]
    [InlineData(typeof(Context<AsToday>))]
    public void Members_as_they_are_today_pass(Type type) => new OpenSslContexts(type).CheckRuntime();

    [Theory]
    [MemberData(nameof(Runtimes))]
    public void A_member_that_differs_is_named_each_time_with_the_remedy(Type type, string member)
    {
        var contexts = new OpenSslContexts(type);
        for (var time = 0; time < 2; time++)
        {
            var error = Assert.Throws<CryptographicException>(contexts.CheckRuntime);
            Assert.Contains($"the private {member} of", error.Message);
            Assert.Contains("use an RSA or ECDSA key", error.Message);
        }
    }

    // The operator matches key and certificate before any server gets them.
    [Fact]
    public void Such_a_runtime_refuses_a_key_already_when_it_is_matched()
    {
        using var files = new OpenSslFiles(["orders"], "key odd ED25519; leaf odd odd; leaf usual usual");
        var contexts = new OpenSslContexts(typeof(Context<NoKeyYet>));

        Assert.Throws<CryptographicException>(() => Match("odd"));
        Assert.True(Match("usual"));

        bool Match(string name) => CertificateKeys.Match(files[$"{name}.crt"], files[$"{name}.key"], contexts);
    }

    class Fields
    {
        internal object? CertificateHandle;
        internal object? KeyHandle;
    }

    sealed class Context<TRuntime> : Fields
        where TRuntime : AsToday, new()
    {
        internal Context(X509Certificate2 target, ReadOnlyCollection<X509Certificate2> _1, SslCertificateTrust? _2)
        {
            CertificateHandle = new TRuntime().Certificate(target);
            KeyHandle = new TRuntime().Key(target);
        }
    }

    class AsToday
    {
        public virtual object Certificate(X509Certificate2 target) => new SafeFileHandle(target.Handle, false);

        public virtual object? Key(X509Certificate2 target)
        {
            using var key = (ECDsaOpenSsl)target.GetECDsaPrivateKey()!;
            return key.DuplicateKeyHandle();
        }
    }

    sealed class FailingConstructor : AsToday
    {
        public override object Certificate(X509Certificate2 target) => throw new NotSupportedException();
    }

    sealed class BareCertificate : AsToday
    {
        public override object Certificate(X509Certificate2 target) => target.Handle;
    }

    sealed class OtherCertificate : AsToday
    {
        public override object Certificate(X509Certificate2 target) => Key(target)!;
    }

    sealed class NoKeyYet : AsToday
    {
        public override object? Key(X509Certificate2 target) => null;
    }

    sealed class OtherTypeOfKey : AsToday
    {
        public override object Key(X509Certificate2 target) => Certificate(target);
    }

    sealed class EmptyKey : AsToday
    {
        public override object Key(X509Certificate2 target) => new SafeEvpPKeyHandle();
    }

    sealed class OtherKey : AsToday
    {
        public override object Key(X509Certificate2 target)
        {
            using var key = new ECDsaOpenSsl(ECCurve.NamedCurves.nistP256);
            return key.DuplicateKeyHandle();
        }
    }
}
