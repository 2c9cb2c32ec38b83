using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Authentication;
using Polly;
using Polly.Retry;

namespace Slotwise.Data.Stores;

/// <summary>
/// Runs the requests of remote stores, each with its own timeout and retries, and turns failures into messages.
/// </summary>
/// <param name="describe">Extracts the HTTP status and error code from an SDK exception; null for others.</param>
sealed class RemoteCalls(string location, Func<Exception, (int Status, string? Code)?> describe)
{
    const int RangeSize = 4 << 20;

    const int MaxAttempts = 5;

    /// <summary>The request timeout. A Redis server drops a snapshot reader that stalls for a minute.</summary>
    static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(50);

    /// <summary>
    /// The timeout for a store request's first attempt: short, to leave time for a retry. It grows if the store is
    /// slow.
    /// </summary>
    double _firstTimeoutSeconds = 15;

    public StoreLogin? Login { get; init; }

    /// <summary>The clock for the retry delays and the retry deadline.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Reads by ranges, so no connection has to outlast a slow reader.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Read(IRangeStore store, StoredFile file, CancellationToken token)
    {
        var buffer = new byte[Math.Min(file.Size, RangeSize)];
        for (var at = 0L; at < file.Size; at += buffer.Length)
        {
            var range = buffer.AsMemory(0, (int)Math.Min(buffer.Length, file.Size - at));
            store.ReadRange(file.Name, at, range, token);
            yield return range;
        }
    }

    /// <param name="call">The request. It may be retried, so it must build a new request each time.</param>
    public T Call<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken token) =>
        Retry(what, call, TimeSpan.FromSeconds(_firstTimeoutSeconds), RequestTimeout, token);

    /// <summary>
    /// Runs a store request with a timeout of minutes. Use it only if no Redis server is waiting to send its snapshot,
    /// as that would time out.
    /// </summary>
    public T CallLongRunning<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken token) =>
        Retry(what, call, RequestTimeout, TimeSpan.FromMinutes(10), token);

    public void ReadRange(
        string name, Memory<byte> range, Func<CancellationToken, Task<Stream>> open, CancellationToken token)
    {
        Call($"read {name} in", FillAsync, token);

        async Task<bool> FillAsync(CancellationToken limit)
        {
            await using var body = await open(limit);
            await body.ReadExactlyAsync(range, limit);
            return true;
        }
    }

    T Retry<T>(
        string what, Func<CancellationToken, Task<T>> call, TimeSpan first, TimeSpan longest, CancellationToken token)
    {
        var started = Time.GetTimestamp();
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = Time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder()
                    .Handle<TransferException>(error => error.IsTransient && Time.GetElapsedTime(started) < longest),
                MaxRetryAttempts = MaxAttempts - 1,
                DelayGenerator = retry => new(TimeSpan.FromMilliseconds(100 * Math.Pow(retry.AttemptNumber + 1, 2))),
            })
            .Build();
        var attempts = 0;
        return pipeline.Execute(
            _ =>
            {
                var timeout = ++attempts == 1 ? first : longest;
                LogIn(token);
                return Attempt(what, call, timeout, token);
            },
            token);
    }

    /// <summary>Fetches credentials separately, so that errors do not blame the store. The SDKs cache them.</summary>
    void LogIn(CancellationToken token)
    {
        if (Login is not { } login)
        {
            return;
        }

        try
        {
            Task.Run(() => login.Fetch(token), token).WaitAsync(RequestTimeout, token).Await();
        }
        catch (Exception error) when (error is not TransferException)
        {
            token.ThrowIfCancellationRequested();
            var cause = DescribeCause(error, error is TimeoutException ? RequestTimeout : null);
            throw new TransferException(
                login.IsProgram ? Failure.StoreRefused : ReasonOf(error),
                $"cannot get credentials for {location} from {login.Source} ({cause}): {login.Remedy}");
        }
    }

    T Attempt<T>(string what, Func<CancellationToken, Task<T>> call, TimeSpan timeout, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(timeout);
        var took = Stopwatch.StartNew();
        try
        {
            var answer = call(limit.Token).WaitAsync(limit.Token).Await();
            _firstTimeoutSeconds =
                Math.Clamp(3 * took.Elapsed.TotalSeconds, _firstTimeoutSeconds, RequestTimeout.TotalSeconds);
            return answer;
        }
        catch (Exception error) when (error is not TransferException)
        {
            token.ThrowIfCancellationRequested();
            var (status, code) = describe(error) ?? default;
            var cause = DescribeCause(error, limit.IsCancellationRequested ? timeout : null);
            throw new TransferException(
                ReasonOf(error), $"cannot {what} {location} ({cause}): {RemedyOf(status, code)}")
            {
                IsArchived = MeansArchived(code),
            };
        }
    }

    /// <summary>
    /// Describes an error by the store's code. Its text is omitted, because it may quote a credential.
    /// </summary>
    string DescribeCause(Exception error, TimeSpan? timeout) =>
        describe(error) is ( > 0 and var status, var code) ? $"{status} {code}".TrimEnd()
        : timeout is { } time ? $"no answer within {time.TotalSeconds:0} s"
        : error.GetBaseException() is SocketException or IOException or AuthenticationException
            ? error.GetBaseException().Message
        : "no valid answer";

    /// <summary>Classifies an error as transient or permanent. S3 may return an error with status 200.</summary>
    Failure ReasonOf(Exception error)
    {
        var (status, code) = describe(error) ?? default;
        var isTransient = status is < 300 or 408 or 429 or >= 500
            || code is "NoSuchUpload" or "RequestTimeout" or "IncompleteBody" or "BadDigest" or "OperationAborted";
        return isTransient && error.GetBaseException() is not (AuthenticationException or FileNotFoundException)
            ? Failure.StoreUnavailable
            : Failure.StoreRefused;
    }

    static bool MeansArchived(string? code) => code is "InvalidObjectState" or "BlobArchived" or "BlobBeingRehydrated";

    static string RemedyOf(int status, string? code) => (status, code) switch
    {
        _ when MeansArchived(code) => "the file is archived, so bring its folder back from the archive tier first",
        (_, "ExpiredToken") => "the session token has expired, so renew the credentials",
        (_, ['K', 'M', 'S', ..]) => "check the KMS key's id, its region and its state",
        ( < 300, _) => "check the endpoint, its certificate and the network",
        (401 or 403, _) => "check the credentials, their permissions and the quota",
        (404, _) => "correct the name, or create the bucket or container",
        ( < 500, _) => "check the region, the endpoint, the credentials and the quota",
        _ => "check the store's health and its free space",
    };
}

/// <summary>The provider of a store's credentials.</summary>
sealed record StoreLogin(string Source, string Remedy, Func<CancellationToken, Task> Fetch)
{
    /// <summary>Whether an external program supplies the credentials. It may prompt, so it is not retried.</summary>
    public bool IsProgram { get; init; }
}
