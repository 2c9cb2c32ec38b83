namespace Slotwise.Redis;

/// <summary>The types of RESP3. RESP2 has the first six.</summary>
public enum RespKind : byte
{
    /// <summary>Also RESP2's null bulk string and null array.</summary>
    Null,
    SimpleString,
    Error,
    Integer,
    BulkString,
    Array,

    /// <summary>The items alternate between keys and values.</summary>
    Map,
    Set,
    Double,
    Boolean,
    BigNumber,

    /// <summary>Text with a three-letter format.</summary>
    VerbatimString,

    /// <summary>An out-of-band message, not a reply to a command.</summary>
    Push,
}
