namespace Slotwise.Entities;

// Every supported server knows these commands, so an ACL file that names them never prevents a start. Do not add
// commands that write keys: a server replays the transactions of its append-only file with the permissions of the
// default user. Do not add ACL or CONFIG either: a standby logs in as that user, and its guards rely on both.
/// <summary>A command that can be denied to the default user.</summary>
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
