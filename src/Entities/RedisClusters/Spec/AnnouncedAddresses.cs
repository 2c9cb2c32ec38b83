namespace Slotwise.Entities;

/// <summary>The addresses that servers tell their clients and each other.</summary>
public enum AnnouncedAddresses
{
    PodAddresses,
    ServiceAddresses,
}
