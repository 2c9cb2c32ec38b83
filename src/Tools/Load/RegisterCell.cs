namespace Slotwise.Tools.Load;

/// <summary>
/// A string key, or a hash field if one is given, that is overwritten with increasing numbers and must hold the last
/// acknowledged one. The size is the value's length in bytes, and the expiry is an optional TTL.
/// </summary>
sealed class RegisterCell(string key, string? field, int size, TimeSpan? expiry) : LedgerCell(key)
{
    /// <summary>
    /// How long a test key may outlive its TTL before that is an error. A slot migration copies the remaining TTL,
    /// which extends the key's life by the time in transit.
    /// </summary>
    static readonly TimeSpan TtlTolerance = TimeSpan.FromSeconds(10);

    const int MaxUncertain = 16;
    const int MaxRemembered = 4;

    readonly string _place = field is null ? key : $"{key}/{field}";

    // The sequence numbers of this key's last writes that got no reply. They may take effect now, later or never.
    readonly Queue<long> _uncertain = new();

    Queue<Acknowledgement> _remembered = new();
    long _issued;

    // The number of the last acknowledged write. It is 0 initially, and after the value was found missing.
    long _acknowledged;
    long _sentAt;
    long _acknowledgedSentAt;

    public override bool IsWritten => _acknowledged > 0;

    public override RedisCommand BuildWrite(TimeProvider time)
    {
        _sentAt = time.GetTimestamp();
        var value = LedgerValue.Build(_place, ++_issued, size);
        return field is not null ? new RedisCommand("HSET", Key, field, value)
            : expiry is { } after ? new RedisCommand("SET", Key, value, "PX", (long)after.TotalMilliseconds)
            : new RedisCommand("SET", Key, value);
    }

    public override void Acknowledge(DateTimeOffset at, RedisEndpoint? server)
    {
        _acknowledgedSentAt = _sentAt;
        _acknowledged = _issued;
        EnqueueBounded(_remembered, new Acknowledgement(_issued, at, server), MaxRemembered);
    }

    public override void MarkUncertain() => EnqueueBounded(_uncertain, _issued, MaxUncertain);

    public override async Task<CellResult> CheckAsync(
        Func<RedisCommand, Task<RespValue>> queryAsync, TimeProvider time, bool isFinal)
    {
        var age = time.GetElapsedTime(_acknowledgedSentAt);
        var reply = await queryAsync(
            field is null ? new RedisCommand("GET", Key) : new RedisCommand("HGET", Key, field));

        // A missing key is fine once the TTL of its last acknowledged write is over: later ones may never have run.
        if (reply.IsNull && time.GetElapsedTime(_acknowledgedSentAt) >= expiry)
        {
            return CellResult.Fine;
        }

        long? seen = null;
        if (!reply.IsNull)
        {
            if (!LedgerValue.TryRead(_place, reply.Bytes, size, out var number))
            {
                return Settle(
                    Verdict.Wrong,
                    null,
                    $"{Plural.Of(reply.Bytes.Length, "byte that was", "bytes that were")} never written there");
            }

            seen = number;
        }

        // If the value is from an unanswered write, a stalled server may have run it just now: assume age zero.
        age = seen == _acknowledged ? age : TimeSpan.Zero;
        var verdict = Classify(seen);
        if (verdict == Verdict.Fine && seen is not null && expiry is { } after
            && await FindTtlProblemAsync(queryAsync, age, after) is { } problem)
        {
            return Settle(Verdict.Wrong, seen, problem);
        }

        return verdict == Verdict.Fine ? CellResult.Fine : Settle(verdict, seen, seen is null ? "nothing" : $"number {seen}");

        bool HasExpired(Acknowledgement known) => time.GetUtcNow() - known.At >= expiry && reply.IsNull;

        CellResult Settle(Verdict what, long? found, string text)
        {
            var expected = _acknowledged;
            Acknowledgement[]? lost = what == Verdict.Lost
                ? [.. _remembered.Where(known => known.Number > (found ?? 0) && !HasExpired(known))]
                : null;
            if (isFinal)
            {
                // Expect the value that was found from now on, so that each lost write is reported only once.
                _acknowledged = found is { } number && number <= _issued ? number : 0;
                _remembered = new(_remembered.Where(known => known.Number <= _acknowledged));
            }

            return new CellResult(
                what,
                1,
                $"{(lost is [.., var last] ? last : $"number {expected} was acknowledged")}, and there was {text}")
            {
                LostWrites = lost,
            };
        }
    }

    /// <summary>
    /// Judges the sequence number read from a test key (null if missing) against the last acknowledged write. No write
    /// may be in flight.
    /// </summary>
    Verdict Classify(long? seen) => seen switch
    {
        null => _acknowledged == 0 ? Verdict.Fine : Verdict.Lost,
        { } number when number == _acknowledged => Verdict.Fine,
        { } number when _uncertain.Contains(number) => number > _acknowledged ? Verdict.Fine : Verdict.Late,
        { } number => number < _acknowledged ? Verdict.Lost : Verdict.Wrong,
    };

    async Task<string?> FindTtlProblemAsync(
        Func<RedisCommand, Task<RespValue>> queryAsync, TimeSpan age, TimeSpan expiry)
    {
        if (age > expiry + TtlTolerance)
        {
            return $"a value that should have expired {(age - expiry).TotalSeconds:0} s ago";
        }

        // PTTL returns -2 if the key expired between the two commands, and -1 if it has no TTL.
        return (await queryAsync(new RedisCommand("PTTL", Key))).TryGetInteger(out var left)
            && (left == -1 || left > expiry.TotalMilliseconds)
                ? $"an expiry of {left} ms instead of at most {expiry.TotalMilliseconds} ms"
                : null;
    }
}
