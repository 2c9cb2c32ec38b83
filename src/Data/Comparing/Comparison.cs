using System.Text.Json.Serialization;
using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Rdb;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Comparing;

/// <param name="Key">The key, escaped as by redis-cli and truncated to 200 bytes.</param>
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
    const int MostListed = 1000;
    const int MostProbedBytes = 16 << 20;

    /// <summary>In milliseconds. Slot migration and Redis 6 replication send relative TTLs, which drift.</summary>
    const int TtlTolerance = 2000;

    static readonly SystemPorts Ports = SystemPorts.Instance;
    static readonly LuaScript Probe = new("probe.lua");
    static readonly TimeSpan CatchesUpWithin = TimeSpan.FromMinutes(1);

    readonly CancellationToken _token;
    readonly SourceFinder _finder;
    readonly SlotRouter _router;
    readonly Side _source;
    readonly Side _target;
    readonly HashSet<string> _suspects = [];

    /// <summary>The difference for each reported key; null for a key that could not be verified.</summary>
    readonly Dictionary<string, string?> _listed = [];

    public Comparison(Func<SourceAddress> source, ServerList servers, CancellationToken token)
    {
        _token = token;
        _finder = new(source, Ports, token);
        _router = new(servers, [Probe], onRefresh: null, Ports, token);
        _source = new Side(FindSource, token);
        _target = new Side(FindTarget, token);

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
    /// Whether to fail if the selection matches no key. Keys that the follower found may have expired.
    /// </summary>
    public bool ChecksChoice { get; init; }

    /// <param name="sample">About how many random keys of each side are compared; null for all.</param>
    public ComparisonResult Run(int? sample)
    {
        _router.Refresh();
        var shards = _finder.Find();
        foreach (var shard in shards)
        {
            using var master = SourceMaster.Connect(shard, Ports, _token);
            Safeguards.AssertIsNotOwn(_router, master);
        }

        var choice = shards[0].Master.Choice;
        var census = KeyCensus.Take(shards, Ports, _token);
        if (ChecksChoice)
        {
            census.AssertFindsKeys();
        }

        Progress.Begin("comparing");
        var count = 0L;
        var ofSource = List(_source).Select(keys => (Keys: keys, Count: keys.Length));
        foreach (var (keys, counted) in ofSource.Concat(List(_target).Select(keys => (keys, 0))))
        {
            var there = _source.Read(keys, soon: 0);
            var here = _target.Read(keys, soon: 0);
            _suspects.UnionWith(keys.Where(key => !_listed.ContainsKey(key) && Judge(key, there, here) != ""));
            Progress.AddBytes(there.Values.Sum(state => state.Length));
            count += counted;
            if (_suspects.Count > MostListed && RecheckSuspects() > MostListed)
            {
                break;
            }
        }

        var isCutShort = RecheckSuspects() > MostListed;
        var listed = _listed.OrderBy(one => one.Key, StringComparer.Ordinal).Take(MostListed).ToList();
        return new ComparisonResult(
            count,
            [.. listed.Where(one => one.Value is not null).Select(one => new Difference(Quote(one.Key), one.Value!))],
            [.. listed.Where(one => one.Value is null).Select(one => Quote(one.Key))],
            isCutShort)
        {
            LeftBehind = census.LeftBehind,
        };

        IEnumerable<string[]> List(Side side) => choice.HasPatterns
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

    /// <summary>Compares the suspect keys up to three more times, and reports those that never match.</summary>
    /// <returns>How many keys have been reported so far.</returns>
    int RecheckSuspects()
    {
        var found = new Dictionary<string, string?>();
        for (var round = 0; round < 3 && _suspects.Count > 0; round++)
        {
            var soon = round == 0 ? 0 : Ports.Now.AddSeconds(5).ToUnixTimeMilliseconds();
            var before = _source.Read(_suspects, soon);
            var isStreaming = AwaitFollower();
            var here = _target.Read(_suspects, soon);
            var after = _source.Read(_suspects, soon);
            foreach (var key in _suspects)
            {
                found[key] =
                    Judge(key, before, here) is var verdict && (verdict == "" || Judge(key, before, after) == "")
                    ? verdict
                    : null;
            }

            var bytes = 0L;
            var small = after.Where(one => isStreaming && _suspects.Contains(one.Key) && found[one.Key] != "")
                .OrderBy(one => one.Value.Length)
                .TakeWhile(one => (bytes += one.Value.Length) < MostProbedBytes);
            foreach (var (key, verdict) in JudgeAtOneOffset([.. small.Select(one => one.Key)], soon))
            {
                found[key] = verdict ?? found[key];
            }

            _suspects.RemoveWhere(key => found[key] == "");
        }

        _suspects.ToList().ForEach(key => _listed[key] = found[key]);
        _suspects.Clear();
        return _listed.Count;
    }

    IEnumerable<(string Key, string? Verdict)> JudgeAtOneOffset(string[] keys, long soon)
    {
        if (keys is [])
        {
            return [];
        }

        var slots = keys.GroupBy(key => SlotHash.Of(Encoding.Latin1.GetBytes(key))).ToList();
        _router.Run(slots.Select(slot => Call("hold", slot)), _token);
        var there = _source.Read(keys, soon, wantsPlace: true);
        var here = new Dictionary<string, KeyState>();
        slots.RemoveAll(slot => !there.ContainsKey(slot.First()));
        _router.Run(
            slots.Select(slot => Probe.OnSlot(slot.Key, "aim", there[slot.First()].Place!.MasterOffset)), _token);
        AwaitFollower();
        foreach (var (slot, reply) in slots.Zip(_router.Run(slots.Select(slot => Call("take", slot)), _token)))
        {
            var mark = Mark.Parse($"{reply.Items[0]}");
            var isExact = mark.IsProof && mark.History == there[slot.First()].Place!.ReplicationId;
            foreach (var (key, answer) in slot.Zip(isExact ? reply.Items[1..].ToArray() : []))
            {
                if (answer.Items[0].TryGetInteger(out var expiry) && _router.OwnerOf(slot.Key) is { } owner
                    && there.GetValueOrDefault(key)?.Place == there[slot.First()].Place)
                {
                    var input = new RdbInput(new MemoryStream(answer.Items[1].Bytes.ToArray()));
                    var type = input.TakeUpTo(1) is [var code] ? KeyReader.TypesOf(owner.Info).TypeOf(code) : null;
                    var dumped = new DumpedKey([], expiry < 0 ? null : expiry, Place: null);
                    here[key] = KeyState.Of(dumped with { Value = type is null ? null : new(input, type.Value) }, soon);
                }
            }
        }

        return keys.Select(key => (key, Judge(key, there, here)));

        static (int, RedisCommand) Call(string step, IGrouping<int, string> slot) =>
            Probe.OnSlot(slot.Key, [step, .. slot.Select(Encoding.Latin1.GetBytes)]);
    }

    /// <returns>What differs; empty if nothing does, and null if a side could not be read.</returns>
    static string? Judge(string key, Dictionary<string, KeyState> source, Dictionary<string, KeyState> target) =>
        !source.TryGetValue(key, out var there) || !target.TryGetValue(key, out var here) ? null
        : here.Type is null
            ? there.Type is null || there.Expiry <= Ports.Now.ToUnixTimeMilliseconds() ? "" : "only in the source"
        : there.Type is null ? "only in the cluster"
        : there.Type != here.Type ? $"a {there.Type} in the source, and a {here.Type} in the cluster"
        : there.Hash != here.Hash ? "another value"
        : Math.Abs((there.Expiry ?? 0) - (here.Expiry ?? 0)) > TtlTolerance ? "another TTL"
        : "";

    /// <summary>Waits until the cluster has all writes made before now, by the follower's clock.</summary>
    /// <returns>Whether a follower is applying the source's replication stream.</returns>
    bool AwaitFollower()
    {
        var key = new ReportKey(_router, _token);
        var end = Ports.Now + CatchesUpWithin;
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
                && Ports.Now - report.At < FollowReport.StaleAfter && Ports.Now < end.AddHours(1);
            if (Ports.Now >= end && !isScanning)
            {
                throw new TransferException(
                    Failure.Interrupted, "the follower does not catch up: see the condition Following");
            }

            Ports.Sleep(TimeSpan.FromMilliseconds(100), _token);
        }

        return false;
    }
}
