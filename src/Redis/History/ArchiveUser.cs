namespace Slotwise.Redis;

public static class ArchiveUser
{
    /// <summary>The archiver's ACL rules. It can neither write nor pause clients.</summary>
    public const string Rules =
        $"%R~{FollowKeys.Report} resetchannels -@all +ping +info +cluster|nodes +cluster|info "
        + "+cluster|countkeysinslot +function|list +replconf +psync +hgetall +config|get +client|no-evict";
}
