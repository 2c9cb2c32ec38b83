namespace Slotwise.Redis;

/// <summary>A session that can hand over its raw stream, for data that is too large to buffer.</summary>
public interface IBulkSession : IRedisSession
{
    /// <summary>No command may be sent through the session afterwards.</summary>
    Stream TakeStream();
}
