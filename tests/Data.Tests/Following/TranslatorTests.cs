using System.Text;
using Slotwise.Data.Following.Translating;
using Slotwise.Data.Sources;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

public sealed class TranslatorTests
{
    /// <summary>Keys are the words in braces.</summary>
    [Theory]
    [InlineData("SET {a} 1", "SET {a} 1 (Replaces)")]
    [InlineData("SET {a} 1 PXAT 5", "SET {a} 1 PXAT 5 (Replaces, SetsTtl)")]
    [InlineData("ZREMRANGEBYLEX {a} - +", "ZREMRANGEBYLEX {a} - + (None)")]
    [InlineData("HPERSIST {a} FIELDS 1 f", "HPERSIST {a} FIELDS 1 f (SetsFieldTtls)")]
    [InlineData("NEW {a}", "NEW {a} (SetsTtl)")]
    [InlineData("HNEW {a}", "Reread {a}")]
    [InlineData("DEL {a} {b}", "Deleted {a}; Deleted {b}")]
    [InlineData("MSET {a} 1 {b} 2", "SET {a} 1 (Replaces); SET {b} 2 (Replaces)")]
    [InlineData("RENAME {a} {b}", "Reread {a}; Reread {b}")]
    [InlineData("SUNIONSTORE {a} {b}", "Reread {a}")]
    [InlineData("NEW.STORE {a} {b}", "Reread {a}; Reread {b}")]
    [InlineData("XADD {a} MAXLEN = 5 LIMIT 9 1-1 LIMIT 1", "XADD {a} MAXLEN = 5 1-1 LIMIT 1 (None)")]
    [InlineData("SELECT 1; INCR {a}; FLUSHDB; MOVE {a} 0", "Reread {a}")]
    [InlineData("PING; PUBLISH c 1; SET slotwise-follow:{a} 1", "")]
    [InlineData("DEL {a}; FLUSHALL; DEL {b}", "Deleted {a}; Flush of 16384 after 1; Deleted {b}")]
    [InlineData("TRIMSLOTS RANGES 2 1 2 7 7", "Recopy of 3 after 0")]
    [InlineData("CLUSTER FLUSHSLOT 5 SYNC", "Recopy of 1 after 0")]
    [InlineData("RPOPLPUSH {a} {b}", "Popped {a}; Pushed {b}")]
    [InlineData("SMOVE {a} {b} x", "SREM {a} x (None); SADD {b} x (None)")]
    [InlineData("NEW", "Unknown of 16384 after 0")]
    public void Commands_become_changes(string log, string expected) =>
        Assert.Equal(expected, Describe(Translate(log, hasLateTtls: false)));

    [Theory]
    [InlineData("BLESS SET {a} NO-EVICT", "BLESS SET {a} NO-EVICT (None)")]
    [InlineData("SET {a} 1; MSET {b} 1; DEL {c}", "SET {a} 1 (None); SET {b} 1 (None); Deleted {c}")]
    [InlineData("SPEXPIREAT {a} 5 MEMBERS 1 x", "SPEXPIREAT {a} 5 MEMBERS 1 x (SetsFieldTtls)")]
    [InlineData("SADDEX {a} PXAT 5 MEMBERS 1 x", "SADDEX {a} PXAT 5 MEMBERS 1 x (SetsFieldTtls)")]
    [InlineData("SMOVE {a} {b} x", "SREM {a} x (None); Reread {b}")]
    [InlineData("BITCONVERT {a}; SETBIT {a} 7 1", "Reread {a}; SETBIT {a} 7 1 (None)")]
    [InlineData("BITROAROP OR {a} x{a}", "Reread {a}")]
    public void Marks_member_TTLs_and_bitmaps_of_Redis_8_12_are_kept(string log, string expected) =>
        Assert.Equal(expected, Describe(Translate(log, hasLateTtls: false, isRedis812: true)));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SREM_proves_a_client_only_where_members_cannot_expire(bool isRedis812) =>
        Assert.Equal(!isRedis812, Translate("SREM {a} x", hasLateTtls: false, isRedis812: isRedis812).Writes);

    /// <summary>The keys of database 1 that begin with "in" are chosen.</summary>
    [Theory]
    [InlineData("SELECT 0; INCR in{a}; FLUSHDB; SWAPDB 0 2; MOVE in{a} 2; COPY in{a} in{b}; NEW", "")]
    [InlineData("INCR {a}; RENAME {a} {b}; MULTI; INCR {a}; INCR {b}; EXEC; MOVE {a} 0", "")]
    [InlineData("COPY in{a} {a}; COPY in{a} in{b} DB 0; SUNIONSTORE {b} in{a}; BITOP OR {a} in{a}", "")]
    [InlineData("SELECT 0; MOVE in{a} 1; COPY {a} in{b} REPLACE DB 1", "Reread in{a}; Reread in{b}")]
    [InlineData("MOVE in{a} 0", "Reread in{a}")]
    [InlineData("RENAME in{a} {a}; RENAME {b} in{b}; COPY {c} in{c}", "Reread in{a}; Reread in{b}; Reread in{c}")]
    [InlineData("COPY in{a} in2{a}", "COPY in{a} in2{a} (None)")]
    [InlineData("MSET {a} 1 in{a} 2; DEL {b} in{b}", "SET in{a} 2 (Replaces); Deleted in{b}")]
    [InlineData("RPOPLPUSH in{a} {a}; RPOPLPUSH {b} in{b}", "Popped in{a}; Pushed in{b}")]
    [InlineData("FLUSHDB; SELECT 0; FLUSHALL", "Flush of 16384 after 1; Flush of 16384 after 3")]
    [InlineData("SELECT 0; SWAPDB 2 1", "Recopy of 16384 after 2")]
    public void Only_what_changes_a_chosen_key_arrives_and_counts(string log, string expected)
    {
        var translation = Translate($"SELECT 1; {log}", hasLateTtls: false, new KeyChoice(1, ["other", "in*"]));

        Assert.Equal(expected, Describe(translation));
        Assert.Equal(expected != "", translation.Writes);
        Assert.True(expected != "" || translation is { Hazards: [], WritesElsewhere: true });
    }

    [Fact]
    public void A_late_TTL_that_counts_from_now_is_read_from_the_source() => Assert.Equal(
        "Reread {a}; PEXPIREAT {b} 5 (SetsTtl)", Describe(
            Translate("EXPIRE {a} 5; PEXPIREAT {b} 5", hasLateTtls: true)));

    [Theory]
    [InlineData("MULTI; INCR {a}; DEL {b}; EXEC", 1, true)]
    [InlineData("MULTI; DEL {a}; DEL {b}; EXEC", 0, false)]
    [InlineData("MULTI; INCR {a}; EXEC; INCR {b}", 0, true)]
    public void Expiry_is_neither_a_finding_nor_a_write(string log, int findings, bool writes)
    {
        var translation = Translate(log, hasLateTtls: false);

        Assert.Equal((findings, writes), (translation.Hazards.Count, translation.Writes));
    }

    static Translation Translate(string log, bool hasLateTtls, KeyChoice? choice = null, bool isRedis812 = false)
    {
        var entries = log.Split("; ").Select(line => line.Split(' ')).Select((words, index) => new LogEntry(
            new StreamCommand(words[0], [.. words.Select(Encoding.ASCII.GetBytes)], words.Length, index + 1),
            [.. words.Where(word => word[^1] == '}').Select(Encoding.ASCII.GetBytes)],
            IsOnHashOrSet: words[0][0] == 'H'));
        var context = new LogContext(0, 0, IsClusterSource: false, hasLateTtls) { IsRedis812OrLater = isRedis812 };
        return Translator.Translate(entries, context, choice ?? KeyChoice.None);
    }

    static string Describe(Translation translation) => string.Join("; ", translation.Batches.SelectMany(Describe));

    static IEnumerable<string> Describe(Batch batch)
    {
        foreach (var change in batch.Changes)
        {
            yield return change is Change.Replayed(_, _, var words, var effects)
                ? $"{string.Join(' ', words.Select(word => Encoding.ASCII.GetString(word.Bytes.Span)))} ({effects})"
                : $"{change.GetType().Name} {Encoding.ASCII.GetString(change.Keys[0])}";
        }

        if (batch.Sweep is { } sweep)
        {
            yield return $"{sweep.GetType().Name} of {sweep.Slots.Count} after {batch.End}";
        }
    }
}
