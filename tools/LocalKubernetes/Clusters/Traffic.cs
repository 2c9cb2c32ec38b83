namespace Slotwise.LocalKubernetes.Clusters;

/// <summary>Packets on a host's network card, by their direction.</summary>
enum Traffic
{
    None,
    Incoming,
    Outgoing,
    All,
}
