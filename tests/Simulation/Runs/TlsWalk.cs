using Slotwise.Simulation.Faults;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Runs;

/// <summary>Steps of a random walk through spec.tls and the certificate.</summary>
public static class TlsWalk
{
    /// <summary>Worlds from this seed on have TLS, as has every tenth of <see cref="ExposureWalk"/>. Former roots and ports go after ten minutes, so they last several times as long as others.</summary>
    public const ulong FirstSeed = 1_000_000;

    /// <summary>In place of a certificate's name: the Secret is deleted.</summary>
    public const string NoCertificate = "none";

    static readonly string[] Names = [Certificates.First, Certificates.Renewed, Certificates.OfSecondRoot, Certificates.OfThirdRoot, Certificates.Expired, NoCertificate];

    public static Incident SwitchOn(Random random)
    {
        var (mode, clients) = (random.Next(2) == 0 ? "Optional" : "Required", random.Next(2) == 0 ? "None" : "Required");
        return new ResourceChange($$$$"""{"spec":{"tls":{"secretName":"{{{{Certificates.SecretName}}}}","mode":"{{{{mode}}}}","clientCertificates":"{{{{clients}}}}"}}}""");
    }

    public static Incident Draw(Random random) => random.Next(4) switch
    {
        0 => new ResourceChange("""{"spec":{"tls":null}}"""),
        1 => SwitchOn(random),
        _ => new CertificateChange(Names[random.Next(Names.Length)]),
    };
}
