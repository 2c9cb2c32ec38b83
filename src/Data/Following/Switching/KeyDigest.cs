using System.Collections;
using System.IO.Hashing;
using Slotwise.Data.Comparing;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>
/// A digest of all selected source keys, against which later scans are compared. Without a replication stream, this is
/// the only way to distinguish writes to these keys from those of other applications. Memory is bounded: a sum of
/// hashes proves that nothing has changed, and a Bloom filter proves that a key has a new value.
/// </summary>
sealed class KeyDigest
{
    const int FilterBits = 1 << 27;
    const int BitsPerKey = 4;

    /// <summary>
    /// A Bloom filter of the source's key-value pairs at the first scan, which reveals new values in later scans. It
    /// also has the name alone of each hash or set whose elements have TTLs.
    /// </summary>
    readonly BitArray _filter = new(FilterBits);

    /// <summary>
    /// Each source master's count of expired fields and members at the first scan. If it changes, a hash or set may
    /// differ without any client write.
    /// </summary>
    readonly Dictionary<string, string?> _expiredFields = [];
    readonly IPlatform _platform;
    readonly UInt128 _sum;

    /// <param name="check">Called during the scan. It can abort the scan by throwing.</param>
    public KeyDigest(IEnumerable<SourceShard> shards, Action check, IPlatform platform, CancellationToken token)
    {
        _platform = platform;
        _sum = Read(shards, check, (key, fingerprint, _) =>
        {
            AddToFilter(fingerprint);
            if (key.Value is { HasFieldTtls: true })
            {
                AddToFilter(XxHash128.HashToUInt128(key.Name));
            }
        }, token);
    }

    public SourceWrites Compare(IEnumerable<SourceShard> shards, Action check, CancellationToken token)
    {
        var hasNewValue = false;
        var sum = Read(shards, check, (key, fingerprint, expiresFields) =>
        {
            var mayHaveShrunk = expiresFields && MayContain(XxHash128.HashToUInt128(key.Name));
            hasNewValue |= !MayContain(fingerprint) && !mayHaveShrunk;
        }, token);
        return hasNewValue ? SourceWrites.Seen : sum == _sum ? SourceWrites.SameReadings : SourceWrites.LikeExpiry;
    }

    static IEnumerable<int> BitsOf(UInt128 fingerprint) =>
        Enumerable.Range(0, BitsPerKey).Select(part => (int)((uint)(fingerprint >> (32 * part)) % FilterBits));

    bool MayContain(UInt128 fingerprint) => BitsOf(fingerprint).All(_filter.Get);

    void AddToFilter(UInt128 fingerprint)
    {
        foreach (var bit in BitsOf(fingerprint))
        {
            _filter[bit] = true;
        }
    }

    /// <summary>
    /// Scans the selected source keys, and returns the sum of their fingerprints (hashes of name, value and TTL).
    /// </summary>
    /// <param name="take">Receives each key, its fingerprint, and whether its elements may have expired.</param>
    UInt128 Read(
        IEnumerable<SourceShard> shards, Action check, Action<DumpedKey, UInt128, bool> take, CancellationToken token)
    {
        UInt128 sum = 0;
        foreach (var shard in shards)
        {
            using var master = SourceMaster.Connect(shard, _platform, token);
            using var reader = new KeyReader(master.Server, token);
            var isRedis6 = KeyReader.IsRedis6(master.Info);
            var expired = master.Info["expired_subkeys"] ?? master.Info["expired_fields"];
            _expiredFields.TryAdd(shard.Id, expired);
            var expiresFields = expired != _expiredFields[shard.Id];
            foreach (var keys in master.ScanChosen())
            {
                check();
                reader.Read(keys, key => Add(key, isRedis6, expiresFields));
            }
        }

        return sum;

        void Add(DumpedKey key, bool isRedis6, bool expiresFields)
        {
            if (KeyState.Of(key, expiryCutoff: 0) is not { Type: not null } state)
            {
                return;
            }

            // Redis 6 only reports the remaining TTL, so the computed expiry time differs between scans.
            var expiry = isRedis6 ? Math.Sign(state.Expiry ?? 0) : state.Expiry ?? 0;
            var seed = ((long)state.Hash ^ expiry) + (state.IsBlessed ? 1 : 0);
            var fingerprint = XxHash128.HashToUInt128(key.Name, seed);
            sum += fingerprint;
            take(key, fingerprint, expiresFields && state.Type is "hash" or "set");
        }
    }
}
