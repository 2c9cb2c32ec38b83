using System.Text;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>A raw connection that plays back a server's replies, and keeps what was sent to it.</summary>
sealed class RecordedSession(string replies) : IBulkSession
{
    readonly Playback _stream = new(Encoding.ASCII.GetBytes(replies));

    public RedisEndpoint Endpoint => throw new NotSupportedException();

    /// <summary>The arguments of all commands, separated by spaces.</summary>
    public string SentWords => string.Join(
        ' ', $"{_stream.Sent}".Split("\r\n").Where(line => line is not ['*' or '$', >= '0' and <= '9', ..]));

    public Stream TakeStream() => _stream;

    public Task<IReadOnlyList<RespValue>> ExecuteAsync(
        IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    sealed class Playback(byte[] replies) : MemoryStream(replies)
    {
        public StringBuilder Sent { get; } = new();

        public override int ReadTimeout { get; set; }

        public override int WriteTimeout { get; set; }

        public override void Write(ReadOnlySpan<byte> buffer) => Sent.Append(Encoding.Latin1.GetString(buffer));
    }
}
