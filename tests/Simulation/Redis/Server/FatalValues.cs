using System.Globalization;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>
/// Values that a server takes, and that then end it. The quote in a rule is a fault of real servers. The others stand
/// for faults that nobody knows yet, so the operator cannot refuse them beforehand.
/// </summary>
public static class FatalValues
{
    /// <summary>A rule that begins with it aborts a server that lists its users.</summary>
    public const string Rule = "+fatal";

    /// <summary>The directive whose values from <see cref="Aborts"/> on are fatal.</summary>
    public const string Directive = "maxmemory-samples";

    /// <summary>The thousand values from here on abort a server a second after it has got one of them.</summary>
    public const int Aborts = 1000;

    /// <summary>The thousand values from here on make it hang.</summary>
    public const int Hangs = 2000;

    /// <summary>A running server bears this value, and no server starts with it. The log names no directive.</summary>
    public const int StopsStarts = 3000;

    public const string LastWords = "=== ASSERTION FAILED ===\n=== BUG REPORT END ===\nPlease report the crash";

    static readonly TimeSpan NextCron = TimeSpan.FromSeconds(1);

    /// <summary>The fatal values that a server has now.</summary>
    public static IEnumerable<string> HeldBy(ServerProcess server) =>
    [
        .. FindRules(server),
        .. Samples(server) is >= Aborts and < StopsStarts ? [server.Config.Find(Directive)] : Array.Empty<string>(),
        .. ShowsFatalCertificate(server) ? [Certificates.Fatal] : Array.Empty<string>(),
    ];

    /// <summary>Whether a server will never answer again, and so is as good as ended.</summary>
    public static bool HangsForGood(ServerProcess server) => Samples(server) is >= Hangs and < StopsStarts;

    internal static bool StopsStart(ServerProcess server) => Samples(server) == StopsStarts;

    internal static bool AbortsListing(ServerProcess server) => FindRules(server).Any();

    /// <summary>To be called when a server has started, or has taken directives.</summary>
    internal static void AfterConfiguring(ServerProcess server)
    {
        if (HangsForGood(server))
        {
            server.IsPaused = true;
            server.World.Harming?.Invoke(server);
        }
        else if (Samples(server) is >= Aborts and < Hangs || ShowsFatalCertificate(server))
        {
            server.After(NextCron, server.Abort);
        }
    }

    static IEnumerable<string> FindRules(ServerProcess server) =>
        server.Users?.Rules.Where(rule => rule.StartsWith(Rule, StringComparison.Ordinal)
            || (server.Profile.HasShards && rule[0] is '+' or '-' && rule.AsSpan().Count('"') % 2 == 1))
        ?? [];

    static int Samples(ServerProcess server) => int.Parse(server.Config.Find(Directive), CultureInfo.InvariantCulture);

    static bool ShowsFatalCertificate(ServerProcess server) =>
        server.Tls.Own?.Certificate is { } shown && shown.Certificate == Certificates.Named(Certificates.Fatal).Text;
}
