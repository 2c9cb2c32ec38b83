namespace Slotwise.Entities;

// Every supported server knows these commands, so an ACL file with them stops no start. No command that writes a key
// may be added: a server replays the transactions of its append-only file with the rights of the user default.
// Nor may ACL or CONFIG: a standby logs in as that user, and its guards rely on both.
/// <summary>A command that applications can do without.</summary>
public enum DeniedCommand
{
    BGREWRITEAOF,
    BGSAVE,
    DEBUG,
    FLUSHALL,
    FLUSHDB,
    KEYS,
    MIGRATE,
    MODULE,
    MONITOR,
    REPLICAOF,
    SAVE,
    SHUTDOWN,
    SLAVEOF,
}
