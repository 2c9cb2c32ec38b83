using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Authentication;
using Polly;
using Polly.Retry;

namespace Slotwise.Data.Stores;

/// <summary>
/// What the remote stores share: small requests, each with a time limit and repeated alone, and words for failures.
/// </summary>
/// <param name="describe">The status and the code in an error of the store's library; null for any other error.</param>
sealed class RemoteCalls(string place, Func<Exception, (int Status, string? Code)?> describe)
{
    const int RangeSize = 4 << 20;

    const int Attempts = 5;

    /// <summary>A server drops a reader that has stalled for a minute.</summary>
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(50);

    /// <summary>Of a first attempt: short, to leave time for a second. It grows where the store proves slow.</summary>
    double _firstSeconds = 15;

    public StoreLogin? Login { get; init; }

    /// <summary>The clock for the delays between attempts, and for the time after which none begins.</summary>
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

    /// <param name="call">Is repeated, so it makes its request anew each time.</param>
    public T Call<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken token) =>
        Repeat(what, call, TimeSpan.FromSeconds(_firstSeconds), AnswerWithin, token);

    /// <summary>For a request that may take minutes, and for which no server waits.</summary>
    public T CallPatiently<T>(string what, Func<CancellationToken, Task<T>> call, CancellationToken token) =>
        Repeat(what, call, AnswerWithin, TimeSpan.FromMinutes(10), token);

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

    T Repeat<T>(
        string what, Func<CancellationToken, Task<T>> call, TimeSpan first, TimeSpan longest, CancellationToken token)
    {
        var started = Time.GetTimestamp();
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = Time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder()
                    .Handle<TransferException>(error => error.MayPass && Time.GetElapsedTime(started) < longest),
                MaxRetryAttempts = Attempts - 1,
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

    /// <summary>Apart from the request, so that the store is not blamed. The libraries cache the answer.</summary>
    void LogIn(CancellationToken token)
    {
        if (Login is not { } login)
        {
            return;
        }

        try
        {
            Task.Run(() => login.Fetch(token), token).WaitAsync(AnswerWithin, token).Await();
        }
        catch (Exception error) when (error is not TransferException)
        {
            token.ThrowIfCancellationRequested();
            var cause = DescribeCause(error, error is TimeoutException ? AnswerWithin : null);
            throw new TransferException(
                login.IsProgram ? Failure.StoreRefused : ReasonOf(error),
                $"cannot get credentials for {place} from {login.Source} ({cause}): {login.Remedy}");
        }
    }

    T Attempt<T>(string what, Func<CancellationToken, Task<T>> call, TimeSpan patience, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(patience);
        var took = Stopwatch.StartNew();
        try
        {
            var answer = call(limit.Token).WaitAsync(limit.Token).Await();
            _firstSeconds = Math.Clamp(3 * took.Elapsed.TotalSeconds, _firstSeconds, AnswerWithin.TotalSeconds);
            return answer;
        }
        catch (Exception error) when (error is not TransferException)
        {
            token.ThrowIfCancellationRequested();
            var (status, code) = describe(error) ?? default;
            var cause = DescribeCause(error, limit.IsCancellationRequested ? patience : null);
            throw new TransferException(ReasonOf(error), $"cannot {what} {place} ({cause}): {RemedyOf(status, code)}")
            {
                IsArchived = MeansArchived(code),
            };
        }
    }

    /// <summary>Messages have the store's code and not its text, which may quote a credential.</summary>
    string DescribeCause(Exception error, TimeSpan? silence) =>
        describe(error) is ( > 0 and var status, var code) ? $"{status} {code}".TrimEnd()
        : silence is { } time ? $"no answer within {time.TotalSeconds:0} s"
        : error.GetBaseException() is SocketException or IOException or AuthenticationException
            ? error.GetBaseException().Message
        : "no valid answer";

    /// <summary>S3 may put an error into an answer with the status 200.</summary>
    Failure ReasonOf(Exception error)
    {
        var (status, code) = describe(error) ?? default;
        var mayPass = status is < 300 or 408 or 429 or >= 500
            || code is "NoSuchUpload" or "RequestTimeout" or "IncompleteBody" or "BadDigest" or "OperationAborted";
        return mayPass && error.GetBaseException() is not (AuthenticationException or FileNotFoundException)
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

/// <summary>Whoever gives a store's library its credentials.</summary>
sealed record StoreLogin(string Source, string Remedy, Func<CancellationToken, Task> Fetch)
{
    /// <summary>A program may ask a person, so it is not repeated.</summary>
    public bool IsProgram { get; init; }
}
