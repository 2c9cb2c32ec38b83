using System.Net.Sockets;
using System.Security.Authentication;

namespace Slotwise.Data.Stores;

/// <summary>
/// What the stores behind HTTP share: small requests, each with a time limit, and words for failures.
/// </summary>
/// <param name="describe">The status and the code in an error of the store's library; null for any other error.</param>
sealed class RemoteCalls(string place, Func<Exception, (int Status, string? Code)?> describe)
{
    /// <summary>A server drops a reader that has stalled for a minute.</summary>
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(50);

    /// <summary>S3 takes at most 10,000 parts, of at least 5 MiB.</summary>
    public static int PartSize(long largestSize) => (int)Math.Clamp(largestSize / 10_000, 5 << 20, 1 << 30);

    /// <summary>Messages have the store's code and not its text, which may quote a credential.</summary>
    public T Call<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(AnswerWithin);
        try
        {
            return call(limit.Token).WaitAsync(limit.Token).GetAwaiter().GetResult();
        }
        catch (Exception error) when (error is not TransferException)
        {
            token.ThrowIfCancellationRequested();
            var (status, code) = describe(error) ?? default;
            var cause = status > 0 ? $"{status} {code}".TrimEnd()
                : limit.IsCancellationRequested ? $"no answer within {AnswerWithin.TotalSeconds} s"
                : error.GetBaseException() is SocketException or IOException or AuthenticationException
                    ? error.GetBaseException().Message
                : "no valid answer";
            var remedy = status switch
            {
                0 => "check the endpoint, its certificate and the network",
                401 or 403 => "check the credentials, their permissions and the quota",
                404 => "correct the name, or create the bucket or container",
                < 500 => "check the region, the endpoint, the credentials and the quota",
                _ => "check the store's health and its free space",
            };
            var mayPass = (status is 0 or 408 or 429 or >= 500 || code == "NoSuchUpload")
                && error.GetBaseException() is not AuthenticationException;
            throw new TransferException(
                mayPass ? Failure.StoreUnavailable : Failure.StoreRefused,
                $"cannot {what} {place} ({cause}): {remedy}");
        }
    }

    /// <summary>Reads by ranges, so no connection has to outlast a slow reader.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Read(
        StoredFile file, Func<long, int, CancellationToken, Task<Stream>> open, CancellationToken token)
    {
        var buffer = new byte[Math.Min(file.Size, 4 << 20)];
        for (var at = 0L; at < file.Size; at += buffer.Length)
        {
            var range = buffer.AsMemory(0, (int)Math.Min(buffer.Length, file.Size - at));
            yield return Call($"read {file.Name} in", ReadRangeAsync, token);

            async Task<Memory<byte>> ReadRangeAsync(CancellationToken limit)
            {
                await using var body = await open(at, range.Length, limit);
                await body.ReadExactlyAsync(range, limit);
                return range;
            }
        }
    }
}
