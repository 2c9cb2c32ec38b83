namespace Slotwise.Redis;

/// <summary>The ACL rules of a RedisRestore's Job. Rules beyond reading are granted only at runtime.</summary>
public static class InPlacePermissions
{
    public const string Reading =
        "~* resetchannels -@all +ping +info +cluster|nodes +cluster|info +cluster|countkeysinslot +config|get "
        + "+acl|list +client|setname +client|list +function|list +function|dump +wait +exists +scan +dump "
        + "+pexpiretime +memory|usage +client|no-evict";

    /// <summary>
    /// Lets the Job test that a server can load each module's data, by a RESTORE of one already expired value. On a
    /// server at maxmemory, that runs in a script.
    /// </summary>
    const string Probing = "(~slotwise-probe:* +restore +eval)";

    const string BackingUp = "+client|pause +client|unpause +replconf +psync";

    const string Adding =
        "+function|load +restore +multi +exec +append +rpush +sadd +hset +zadd +strlen +llen +scard +hlen +zcard "
        + "+expire +pexpireat +persist +renamenx +unlink";

    const string Replacing = $"{Adding} +function|delete +client|kill +config|set";

    /// <summary>Returns the ACL rules beyond reading that the restore's Job gets in the given stage.</summary>
    public static string ForStage(RestoreGrant grant, bool isExact)
    {
        var permissions = grant.Stage switch
        {
            RestoreStage.BackingUp or RestoreStage.ClosingReads => $"{BackingUp} {Probing}",
            RestoreStage.Writing => $"{(isExact ? Replacing : Adding)} {Probing}",
            _ => Probing,
        };
        return $" {permissions} {grant.Selector}";
    }
}
