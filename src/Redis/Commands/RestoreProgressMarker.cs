namespace Slotwise.Redis;

/// <summary>
/// Marks a master as partly restored, and records the progress. The marker is a function library, so it is replicated
/// and persisted with the keys, belongs to no slot, and is never evicted.
/// </summary>
/// <param name="Source">Identifies what is being restored. It must not contain spaces.</param>
public sealed record RestoreProgressMarker(
    string Source, long Keys, long TotalKeys, long Bytes, long TotalBytes, long SecondsLeft)
{
    const string Library = "slotwise_restore";

    public static RedisCommand<RestoreProgressMarker?> Read { get; } =
        new(Parse, "FUNCTION", "LIST", "LIBRARYNAME", Library, "WITHCODE");

    public static RedisCommand Remove { get; } = new("FUNCTION", "DELETE", Library);

    public RedisCommand Write => new(
        "FUNCTION",
        "LOAD",
        "REPLACE",
        $"#!lua name={Library}\n-- {Source} {Keys} {TotalKeys} {Bytes} {TotalBytes} {SecondsLeft}\n"
        + $"redis.register_function('{Library}', function() end)");

    static RestoreProgressMarker? Parse(RespValue reply) => reply.Items is [var library]
        && Replies.Text(Replies.Find(library, "library_code")).Split('\n') is [_, var line, ..]
        && line.Split(' ') is [_, var source, .. { Length: 5 } words]
        && Array.ConvertAll(words, word => long.TryParse(word, out var number) ? number : 0) is var numbers
            ? new(source, numbers[0], numbers[1], numbers[2], numbers[3], numbers[4])
            : null;
}
