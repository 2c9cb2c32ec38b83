namespace Slotwise.Entities;

/// <summary>The addresses that servers announce to clients and to each other.</summary>
public enum AnnouncedAddresses
{
    PodAddresses,
    ServiceAddresses,
}
