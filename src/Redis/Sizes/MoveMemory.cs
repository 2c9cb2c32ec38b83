namespace Slotwise.Redis.Sizes;

/// <summary>
/// Checks that moving a key exhausts no server's container (law 22). Plans, reconciles and the movers all use this
/// check. A move makes temporary copies, which <c>maxmemory</c> does not limit:
/// <list type="bullet">
/// <item>The source of a MIGRATE holds the dump, and the command that contains it. The fork of a migration job holds
/// one command, and none for a string.</item>
/// <item>The target holds the command twice: as it was received, and in the replication buffer. Its append-only file
/// buffers a third copy.</item>
/// <item>The target's replicas hold it twice too, and four times with an append-only file.</item>
/// </list>
/// The source's replicas only delete the key, which takes no memory.
/// </summary>
public static class MoveMemory
{
    /// <summary>A suggested limit has a margin of 1/16, as a higher limit also enlarges some buffers.</summary>
    const int MarginDivisor = 16;

    /// <summary>Returns the worst shortage that moving the key would cause; null if it fits everywhere.</summary>
    /// <param name="isJob">Whether the key moves in a migration job, and not by MIGRATE.</param>
    public static MoveShortage? FindShortage(IEnumerable<MoveParty> parties, SizedKey key, bool isJob) => (
        from party in parties
        let need = NeedOf(party, key, isJob)
        where need > party.Memory.Headroom
        let total = party.Memory.Resident + need
        select new MoveShortage(key, party, need, ContainerMemory.LimitFor(total + (total / MarginDivisor))))
        .MaxBy(shortage => shortage.Limit);

    static long NeedOf(MoveParty party, SizedKey key, bool isJob)
    {
        var copy = isJob ? key.CommandBytes : key.DumpBytes;
        return party.Role switch
        {
            MoveRole.Source => !isJob ? 2 * copy : key.Type == "string" ? 0 : copy,
            MoveRole.Target => key.Bytes + ((party.HasAof ? 3 : 2) * copy),
            _ => key.Bytes + ((party.HasAof ? 4 : 2) * copy),
        };
    }
}

public enum MoveRole
{
    Source,
    Target,
    TargetReplica,
}

/// <summary>A server that takes part in a slot move, and whose container has a memory limit.</summary>
public sealed record MoveParty(string Name, MoveRole Role, ContainerMemory Memory, bool HasAof);

/// <summary>A server that lacks the memory to move a key.</summary>
/// <param name="Need">The bytes that the move would add to the server.</param>
/// <param name="Limit">The memory limit that would do.</param>
public sealed record MoveShortage(SizedKey Key, MoveParty Party, long Need, long Limit)
{
    public override string ToString() =>
        $"{Key}, and moving it would take {ByteText.Of(Need)} on {Party.Name}, whose memory limit of "
        + $"{ByteText.Of(Party.Memory.Limit)} leaves less: raise spec.resources.limits.memory to {Limit >> 20}Mi, "
        + "or split or delete the key";
}
