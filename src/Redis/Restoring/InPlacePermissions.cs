namespace Slotwise.Redis;

/// <summary>The ACL rules of a RedisRestore's Job. Rules beyond reading are granted only at runtime.</summary>
public static class InPlacePermissions
{
    public const string Reading =
        "~* resetchannels -@all +ping +info +cluster|nodes +cluster|info +cluster|countkeysinslot +config|get "
        + "+acl|list +client|setname +client|list +function|list +function|dump +wait +exists +scan +dump "
        + "+pexpiretime +memory|usage +client|no-evict";

    /// <summary>Lets the check load one expired value per module. On a server at maxmemory, it uses a script.</summary>
    const string Probing = "(~slotwise-probe:* +restore +eval)";

    const string BackingUp = "+client|pause +client|unpause +replconf +psync";

    const string Adding =
        "+function|load +restore +multi +exec +append +rpush +sadd +hset +zadd +strlen +llen +scard +hlen +zcard "
        + "+expire +pexpireat +persist +renamenx +unlink";

    const string Replacing = $"{Adding} +function|delete +client|kill +config|set";

    /// <summary>Returns the rules to append to <see cref="Reading"/> in the grant's stage.</summary>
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
