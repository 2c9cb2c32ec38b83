namespace Slotwise.Redis;

/// <summary>The type byte that starts a RESP line. <see cref="RespKind"/> is the type of the parsed value.</summary>
public enum RespType : byte
{
    /// <summary>The line is not valid RESP.</summary>
    Invalid,

    // Simple types: the line is the complete value.
    SimpleString = (byte)'+',
    Error = (byte)'-',
    Integer = (byte)':',
    Null = (byte)'_',
    Double = (byte)',',
    Boolean = (byte)'#',
    BigNumber = (byte)'(',

    // Blobs: bytes follow, and then a line end.
    BulkString = (byte)'$',
    BulkError = (byte)'!',
    VerbatimString = (byte)'=',

    // Collections: values follow.
    Array = (byte)'*',
    Map = (byte)'%',
    Set = (byte)'~',
    Push = (byte)'>',

    /// <summary>A map of metadata about the next value. It does not count as a value.</summary>
    Attributes = (byte)'|',
}
