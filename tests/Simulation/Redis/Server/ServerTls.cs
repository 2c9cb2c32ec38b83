using System.Globalization;
using Slotwise.Redis;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Redis.Server;

/// <summary>What a server has read of its certificate and roots, and with whom a handshake succeeds. Connections that are open outlast every change.</summary>
sealed class ServerTls(ServerProcess server)
{
    /// <summary>What it shows and trusts; null while its port for TLS is closed.</summary>
    public RedisTls? Own { get; private set; }

    public int Port { get; private set; }

    /// <summary>How it calls others on the bus and for MIGRATE; null for in the clear.</summary>
    public RedisTls? OnBus { get; private set; }

    /// <summary>How it calls its master.</summary>
    public RedisTls? InReplication { get; private set; }

    /// <summary>Where it tells the other nodes to find it.</summary>
    public int AnnouncedPort => OnBus is null ? server.Setup.Port : Number(server.Config.Find("cluster-announce-tls-port"));

    DateTimeOffset Now => server.World.Epoch + server.Now;

    /// <summary>Takes up the directives as they are after a change, and reads the files that it names.</summary>
    /// <returns>False where a file is missing or unfit; nothing has changed then.</returns>
    public bool TryConfigure(IReadOnlyList<(string Name, string Value)> changes)
    {
        var port = Number(Directive("tls-port"));
        if (port != 0 && (Own is null || changes.Any(change => change.Name.StartsWith("tls-", StringComparison.Ordinal))))
        {
            if (File("tls-cert-file") is not { } certificate || File("tls-key-file") is not { } key || File("tls-ca-cert-file") is not { } roots)
            {
                return false;
            }

            if (!Certificates.CanBeLoaded(certificate))
            {
                return false;
            }

            Own = new RedisTls(roots) { Certificate = new ClientCertificate(certificate, key) };
        }

        Port = port;
        Own = port == 0 ? null : Own;
        OnBus = Directive("tls-cluster") == "yes" ? Own : null;
        InReplication = Directive("tls-replication") == "yes" ? Own : null;
        return true;

        string Directive(string name) => changes.LastOrDefault(change => change.Name == name).Value ?? server.Config.Find(name);
        string? File(string directive) => server.Setup.ReadFile(Directive(directive));
    }

    /// <summary>Whether a caller and this server understand and trust each other.</summary>
    /// <param name="port">One on which it listens.</param>
    /// <param name="caller">Null for in the clear.</param>
    public bool Admits(int port, RedisTls? caller)
    {
        var isBus = port == server.Setup.BusPort;
        var own = isBus ? OnBus : port == Port ? Own : null;
        if (own is null || caller is null)
        {
            return own is null && caller is null;
        }

        var shown = own.Certificate!.Certificate;
        var asks = isBus ? "yes" : server.Config.Find("tls-auth-clients");
        return shown != Certificates.Named(Certificates.Unusable).Text
            && (caller.Pinned.Contains(shown, StringComparison.Ordinal)
                || Certificates.IsTrusted(shown, caller.Authorities, Now))
            && (asks == "no" || (caller.Certificate is { } theirs ? Certificates.IsTrusted(theirs.Certificate, own.Authorities, Now) : asks == "optional"));
    }

    static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
