using System.Text.Json.Serialization;
using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Comparing;

/// <param name="Key">The key, with unprintable bytes as <c>\xNN</c>, truncated to 200 bytes.</param>
public sealed record Difference(string Key, string What);

/// <param name="Keys">How many keys of the source were compared.</param>
/// <param name="Unproven">Keys that changed at every check, and that the follower could not capture.</param>
/// <param name="IsCutShort">Whether the comparison stopped early because of too many differences.</param>
public sealed record ComparisonResult(
    long Keys, IReadOnlyList<Difference> Differences, IReadOnlyList<string> Unproven, bool IsCutShort)
{
    /// <summary>How many source keys are outside the key selection; null without a selection.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? LeftBehind { get; init; }
}

/// <summary>
/// Compares a cluster with its source while writes continue. Most keys match at the first check. The rest are checked
/// again after the follower catches up, and those that keep changing are compared at one replication offset.
/// </summary>
public sealed class Comparison : IDisposable
{
    const int MaxListed = 1000;
    const int MaxProbedBytes = 16 << 20;

    /// <summary>In milliseconds. Slot migration and Redis 6 replication send relative TTLs, which drift.</summary>
    const int TtlTolerance = 2000;

    static readonly SystemPlatform Platform = SystemPlatform.Instance;
    static readonly LuaScript Probe = new("probe.lua");
    static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(1);

    readonly CancellationToken _token;
    readonly SourceFinder _finder;
    readonly SlotRouter _router;
    readonly ComparisonSide _source;
    readonly ComparisonSide _target;
    readonly HashSet<string> _suspects = [];

    /// <summary>How each reported key differs between source and target; null if it could not be verified.</summary>
    readonly Dictionary<string, string?> _reported = [];

    public Comparison(Func<SourceAddress> source, ServerList servers, CancellationToken token)
    {
        _token = token;
        _finder = new(source, Platform, token);
        _router = new(servers, [Probe], onRefresh: null, Platform, token);
        _source = new ComparisonSide(FindSource, token);
        _target = new ComparisonSide(FindTarget, token);

        IEnumerable<(ServerAddress, SlotSet)> FindSource()
        {
            _finder.Dispose();
            return _finder.Find().Select(shard => (shard.Master, shard.Slots));
        }

        IEnumerable<(ServerAddress, SlotSet)> FindTarget()
        {
            using var cluster = _router.Connect(token);
            return cluster.Shards.Select(shard => (shard.Master.Address, shard.Node.Slots));
        }
    }

    public TransferProgress Progress { get; } = new();

    /// <summary>
    /// Whether to fail if the key patterns match no source key. This is optional, because the keys that the follower
    /// once found may have expired.
    /// </summary>
    public bool RequiresMatch { get; init; }

    /// <param name="sample">About how many random keys of each side are compared; null for all.</param>
    public ComparisonResult Run(int? sample)
    {
        _router.Refresh();
        var shards = _finder.Find();
        foreach (var shard in shards)
        {
            using var master = SourceMaster.Connect(shard, Platform, _token);
            Safeguards.AssertIsNotTarget(_router, master);
        }

        var choice = shards[0].Master.Choice;
        var census = KeyCensus.Take(shards, Platform, _token);
        if (RequiresMatch)
        {
            census.AssertFindsKeys();
        }

        Progress.Begin("comparing");
        var count = 0L;
        var ofSource = List(_source).Select(keys => (Keys: keys, Count: keys.Length));
        foreach (var (keys, counted) in ofSource.Concat(List(_target).Select(keys => (keys, 0))))
        {
            var inSource = _source.Read(keys, expiryCutoff: 0);
            var inTarget = _target.Read(keys, expiryCutoff: 0);
            _suspects.UnionWith(
                keys.Where(key => !_reported.ContainsKey(key) && Compare(key, inSource, inTarget) != ""));
            Progress.AddBytes(inSource.Values.Sum(state => state.Length));
            count += counted;
            if (_suspects.Count > MaxListed && RecheckSuspects() > MaxListed)
            {
                break;
            }
        }

        var isCutShort = RecheckSuspects() > MaxListed;
        var listed = _reported.OrderBy(one => one.Key, StringComparer.Ordinal).Take(MaxListed).ToList();
        return new ComparisonResult(
            count,
            [.. listed.Where(one => one.Value is not null).Select(one => new Difference(Quote(one.Key), one.Value!))],
            [.. listed.Where(one => one.Value is null).Select(one => Quote(one.Key))],
            isCutShort)
        {
            LeftBehind = census.LeftBehind,
        };

        IEnumerable<string[]> List(ComparisonSide side) => choice.HasPatterns
            ? side.ListMatching(choice, oneIn: Math.Max(1, census.Chosen / sample ?? 1))
            : side.ListKeys(sample);
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
        _finder.Dispose();
        _router.Dispose();
    }

    static string Quote(string key) =>
        string.Concat(key.Take(200).Select(one => one is < ' ' or > '~' or '\\' ? $"\\x{(int)one:x2}" : $"{one}"));

    /// <summary>Compares the keys that differed up to three more times, and reports those that never match.</summary>
    /// <returns>How many keys have been reported so far.</returns>
    int RecheckSuspects()
    {
        var found = new Dictionary<string, string?>();
        for (var round = 0; round < 3 && _suspects.Count > 0; round++)
        {
            var cutoff = round == 0 ? 0 : Platform.Now.AddSeconds(5).ToUnixTimeMilliseconds();
            var before = _source.Read(_suspects, cutoff);
            var isStreaming = AwaitFollower();
            var inTarget = _target.Read(_suspects, cutoff);
            var after = _source.Read(_suspects, cutoff);
            foreach (var key in _suspects)
            {
                found[key] =
                    Compare(key, before, inTarget) is var verdict
                    && (verdict == "" || Compare(key, before, after) == "")
                    ? verdict
                    : null;
            }

            var bytes = 0L;
            var small = after.Where(one => isStreaming && _suspects.Contains(one.Key) && found[one.Key] != "")
                .OrderBy(one => one.Value.Length)
                .TakeWhile(one => (bytes += one.Value.Length) < MaxProbedBytes);
            foreach (var (key, verdict) in CompareAtOneOffset([.. small.Select(one => one.Key)], cutoff))
            {
                found[key] = verdict ?? found[key];
            }

            _suspects.RemoveWhere(key => found[key] == "");
        }

        _suspects.ToList().ForEach(key => _reported[key] = found[key]);
        _suspects.Clear();
        return _reported.Count;
    }

    IEnumerable<(string Key, string? Verdict)> CompareAtOneOffset(string[] keys, long cutoff)
    {
        if (keys is [])
        {
            return [];
        }

        var slots = keys.GroupBy(key => SlotHash.Of(Encoding.Latin1.GetBytes(key))).ToList();
        _router.Run(slots.Select(slot => Call("hold", slot)), _token);
        var inSource = _source.Read(keys, cutoff, withPosition: true);
        var inTarget = new Dictionary<string, KeyState>();
        slots.RemoveAll(slot => !inSource.ContainsKey(slot.First()));
        _router.Run(
            slots.Select(slot => Probe.OnSlot(slot.Key, "aim", inSource[slot.First()].Position!.MasterOffset)), _token);
        AwaitFollower();
        foreach (var (slot, reply) in slots.Zip(_router.Run(slots.Select(slot => Call("take", slot)), _token)))
        {
            var mark = SlotMark.Parse($"{reply.Items[0]}");
            var isExact = mark.IsValid && mark.ReplicationId == inSource[slot.First()].Position!.ReplicationId;
            foreach (var (key, answer) in slot.Zip(isExact ? reply.Items[1..].ToArray() : []))
            {
                if (answer.Items[0].TryGetInteger(out var expiry) && _router.OwnerOf(slot.Key) is { } owner
                    && inSource.GetValueOrDefault(key)?.Position == inSource[slot.First()].Position)
                {
                    var input = new RdbInput(new MemoryStream(answer.Items[1].Bytes.ToArray()));
                    var type = input.TakeUpTo(1) is [var code] ? KeyReader.TypesOf(owner.Info).TypeOf(code) : null;
                    var dumped = new DumpedKey([], expiry < 0 ? null : expiry, Position: null)
                    {
                        IsBlessed = answer.Items[2].AsText() == "NO-EVICT",
                    };
                    inTarget[key] =
                        KeyState.Of(dumped with { Value = type is null ? null : new(input, type.Value) }, cutoff);
                }
            }
        }

        return keys.Select(key => (key, Compare(key, inSource, inTarget)));

        static (int, RedisCommand) Call(string step, IGrouping<int, string> slot) =>
            Probe.OnSlot(slot.Key, [step, .. slot.Select(Encoding.Latin1.GetBytes)]);
    }

    /// <returns>What differs; empty if nothing does, and null if a side could not be read.</returns>
    static string? Compare(string key, Dictionary<string, KeyState> source, Dictionary<string, KeyState> target) =>
        !source.TryGetValue(key, out var inSource) || !target.TryGetValue(key, out var inTarget) ? null
        : inTarget.Type is null
            ? inSource.Type is null || inSource.Expiry <= Platform.Now.ToUnixTimeMilliseconds()
                ? ""
                : "only in the source"
        : inSource.Type is null ? "only in the cluster"
        : inSource.Type != inTarget.Type ? $"a {inSource.Type} in the source, and a {inTarget.Type} in the cluster"
        : inSource.Hash != inTarget.Hash ? "another value"
        : Math.Abs((inSource.Expiry ?? 0) - (inTarget.Expiry ?? 0)) > TtlTolerance ? "another TTL"
        : inSource.IsBlessed != inTarget.IsBlessed
            ? $"a BLESS mark only in the {(inSource.IsBlessed ? "source" : "cluster")}"
        : "";

    /// <summary>Waits until the cluster has all writes made before now, by the follower's clock.</summary>
    /// <returns>Whether a follower is applying the source's replication stream.</returns>
    bool AwaitFollower()
    {
        var key = new ReportKey(_router, _token);
        var end = Platform.Now + CatchUpTimeout;
        var first = key.Read();
        DateTimeOffset? goal = null;
        for (var report = first; report is { Phase: < FollowPhase.Decided }; report = key.Read())
        {
            goal ??= report.At > first!.At ? report.At : null;
            if (report.SyncedAt >= goal)
            {
                return report.Phase == FollowPhase.Streaming;
            }

            var isScanning = report is { Phase: FollowPhase.Scanning, Problem: null }
                && Platform.Now - report.At < FollowReport.StaleAfter && Platform.Now < end.AddHours(1);
            if (Platform.Now >= end && !isScanning)
            {
                throw new TransferException(
                    Failure.Interrupted, "the follower does not catch up: see the condition Following");
            }

            Platform.Sleep(TimeSpan.FromMilliseconds(100), _token);
        }

        return false;
    }
}
