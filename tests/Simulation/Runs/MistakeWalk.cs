using Slotwise.Simulation.Faults;
using Slotwise.Simulation.Operators;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Runs;

/// <summary>A user gives a value that ends a server, and corrects it a while later.</summary>
public static class MistakeWalk
{
    public static IEnumerable<Appointed> Draw(Random random, TimeSpan at, bool hasTls)
    {
        (Incident Mistake, Incident Correction) drawn = random.Next(hasTls ? 7 : 4) switch
        {
            0 => (Rules($"{FatalValues.Rule}-{random.Next(1000)}"), Rules("+get")),
            1 => (Rules(random.Next(2) == 0 ? "+select|0\\\"" : "+no-such-command"), Rules("+get")),
            2 => (Samples($"{FatalValues.Aborts + random.Next(1000)}"), Samples("7")),
            3 => (Samples($"{FatalValues.Hangs + random.Next(1000)}"), Samples("null")),
            _ => (new CertificateChange(Certificates.Fatal), new CertificateChange(Certificates.Renewed)),
        };
        return
        [
            new(at, new PasswordChange(SeededPasswords.Mark)),
            new(at, drawn.Mistake),
            new(at + TimeSpan.FromSeconds(random.Next(1, 45)), drawn.Correction),
        ];
    }

    static ResourceChange Rules(string rule) => new($$$"""
        {"spec":{"auth":{"gracePeriod":"5s"},"users":[{"name":"reader",
        "passwordSecrets":[{"name":"{{{AccessWalk.Secret}}}"}],"rules":"~* {{{rule}}}"}]}}
        """.ReplaceLineEndings(""));

    static ResourceChange Samples(string value) =>
        new($$$$"""{"spec":{"config":{"{{{{FatalValues.Directive}}}}":{{{{value}}}} }}}""");
}
