using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Follows one server process through its answers to INFO, and estimates what its fork has taken. The fork tells that
/// itself, but seconds late, and at full speed clients exhaust the room in less than one. So the writes since its last
/// report are counted as <em>work</em>: the bytes that they can have copied.
/// </summary>
public sealed class ServerTrack(string pod)
{
    /// <summary>A scattered write changes the pages of its value, its key and the hash table.</summary>
    const int WorkPerChange = 3 * 4096;

    /// <summary>A report after less work than this tells nothing about the writes.</summary>
    const long LeastWork = 1000 * WorkPerChange;

    /// <summary>With less work, the few megabytes that every fork copies distort the cost of its writes.</summary>
    const long LeastTypicalWork = 10 * LeastWork;

    /// <summary>Rates are averaged over this time, which spans a pause and the writes after it.</summary>
    static readonly TimeSpan RateSpan = ShardPace.Cycle;

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    static readonly SortedDictionary<string, string> NoSettings = new(StringComparer.Ordinal);

    /// <summary>An older answer says nothing about a server.</summary>
    static readonly TimeSpan AnswerLasts = TimeSpan.FromSeconds(3);

    readonly List<Sample> _samples = [];
    Fork? _fork;

    public string Pod => pod;

    /// <summary>The memory limit of its container; null for none.</summary>
    public long? Limit { get; set; }

    /// <summary>The maxmemory in redis.conf; 0 for none.</summary>
    public long MaxMemory { get; set; }

    /// <summary>Null without a limit.</summary>
    public MemoryLevels? Levels => Limit is > 0 and var limit ? new MemoryLevels(limit, MaxMemory) : null;

    /// <summary>What socket buffers leave of the limit.</summary>
    public long? ProcessLimit => Limit - Use.Sockets;

    /// <summary>Whether it keeps an append-only file. A replica says no while it gets a full copy.</summary>
    public bool AppendsOnly { get; set; }

    public FileForks Files { get; } = new();

    /// <summary>Whether its fork sends the keys to another process, so that a command can end the fork.</summary>
    public bool IsSendingKeys =>
        Info.IsForkingForSlots || (Info.IsSaving && Info.Replicas.Any(reader => reader.State != "online"));

    /// <summary>A new replica forks while it catches up, so the estimate is at its worst.</summary>
    public bool IsUnmeasuredReplica => Info.IsReplica && MeasuredCost is null;

    public bool MustFinishFork => !IsSendingKeys && !IsUnmeasuredReplica && !Files.CanPutOff(AnsweredAt!.Value, Info);

    /// <summary>Its last answer.</summary>
    public RedisInfo Info { get; private set; } = RedisInfo.Parse("");

    /// <summary>The settings that came with that answer.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; private set; } = NoSettings;

    public MemoryUse Use { get; private set; } = new(RedisInfo.Parse(""), Sockets: 0);

    /// <summary>The clients that it has disconnected for maxmemory-clients since its previous answer.</summary>
    public long EvictedClients { get; private set; }

    /// <summary>When that answer came; null before the first.</summary>
    public TimeSpan? AnsweredAt => _samples is [.., var last] ? last.At : null;

    /// <summary>Bytes that a replica lacked of what its master had written when the replica was asked.</summary>
    public long Lag { get; private set; }

    public double Work => _samples is [.., var last] ? last.Work : 0;

    /// <summary>Work a second.</summary>
    public double WorkRate => RateOf(sample => sample.Work);

    /// <summary>Bytes of writes a second.</summary>
    public double ByteRate => RateOf(sample => sample.Bytes);

    /// <summary>Bytes a second by which its memory grows beyond what its keys need.</summary>
    /// <remarks>
    /// Each of these figures also rises in a healthy server: as it fills, as it sends a large reply, or as keys are
    /// deleted. They rise together only when new pages are taken although others are not full.
    /// </remarks>
    public double GrowthRate =>
        Math.Min(RateOf(one => one.Wasted), Math.Min(RateOf(one => one.Lasting), RateOf(one => one.Resident)));

    /// <summary>The work in one byte of writes, lately.</summary>
    public double WorkPerByte { get; private set; } = 1;

    /// <summary>The resident memory with which the running fork began; null without a fork.</summary>
    public long? ForkedWith => _fork?.Resident;

    public TimeSpan ForkAge => AnsweredAt - _fork?.Began ?? TimeSpan.Zero;

    /// <summary>Bytes that one byte of work has really copied in this fork; null until its reports tell.</summary>
    /// <remarks>The first writes copy the most, so only those since an earlier report count.</remarks>
    public double? MeasuredCost =>
        _fork is { Earlier: var (copied, before) } fork && fork.ReportedWork - before is >= LeastWork and var work
            ? Math.Max(0, fork.Reported - copied) / work
            : null;

    /// <summary>
    /// Bytes that one byte of work copied in a fork that was complete at its last answer; null for any other answer.
    /// A fork during which the server filled does not count, as new keys copy far less than overwritten ones.
    /// </summary>
    public double? CompletedCost { get; private set; }

    /// <summary>Whether its last answer showed that a fork has exited without its result.</summary>
    public bool WasForkAborted { get; private set; }

    /// <summary>The work since the running fork began.</summary>
    public double ForkWork => Work - _fork?.FirstWork ?? 0;

    /// <summary>Bytes that the running fork has copied at most, once the server has applied all writes.</summary>
    /// <param name="cost">Bytes that one byte of work copies.</param>
    public long EstimateCopied(double cost) => _fork is { } fork
        ? (long)Math.Min(fork.Resident, fork.Reported + ((Work - fork.ReportedWork + (Lag * WorkPerByte)) * cost))
        : 0;

    public bool IsCurrentAt(TimeSpan now) => now - AnsweredAt < AnswerLasts;

    /// <param name="at">When the answer came.</param>
    /// <param name="info">The answer.</param>
    /// <param name="masterOffset">For a replica: the offset of its master when the question was sent.</param>
    /// <param name="settings">The settings that came with it.</param>
    public void Add(
        TimeSpan at, RedisInfo info, long masterOffset = 0, IReadOnlyDictionary<string, string>? settings = null)
    {
        if (info.RunId != Info.RunId)
        {
            _samples.Clear();
            _fork = null;
        }

        var before = AnsweredAt;
        Settings = settings ?? NoSettings;
        Use = SocketReport.UseOf(info, Settings);
        EvictedClients = before is null ? 0 : info.Number("evicted_clients") - Info.Number("evicted_clients");
        _samples.Add((_samples is [.., var last] ? Next(last, at, info) : new Sample(at, 0, 0)).With(Use));
        var isSameFork = info.Number("total_forks") == Info.Number("total_forks");
        JudgeExit(isSameFork && info.HasFork ? null : _fork, info);
        Info = info;
        Files.Follow(at, info);
        Lag = info is { IsReplica: true, IsMasterLinkUp: true } ? Math.Max(0, masterOffset - info.ReplicaOffset) : 0;
        WorkPerByte = ByteRate > 0 ? Math.Max(1, WorkRate / ByteRate) : WorkPerByte;
        _fork = !info.HasFork || before is null ? null
            : _fork is { } running && isSameFork ? WithReport(running, at)
            : WithReport(Begin(at, isSameFork ? null : before), at);

        // A report is about a moment that may lie far back.
        var needed = Earlier(at - RateSpan, _fork?.ReportedAt ?? at - (2 * Second));
        _samples.RemoveRange(0, Math.Max(0, _samples.FindLastIndex(sample => sample.At <= needed)));
    }

    /// <summary>Counters start anew after a dump, a full copy and CONFIG RESETSTAT, so only rises count.</summary>
    Sample Next(Sample last, TimeSpan at, RedisInfo info)
    {
        // A master without a backlog counts no offsets. The offset of a replica leaps with a full copy.
        var bytes = info.IsReplica && !(info.IsMasterLinkUp && Info.IsMasterLinkUp) ? 0
            : Rise(info.Number("repl_backlog_active") == 1 ? "master_repl_offset" : "total_net_input_bytes");

        // What a server loads counts as changes too, and the server may fork right after the load.
        var changes = Info.IsLoading ? 0
            : Rise("rdb_changes_since_last_save") + Rise("evicted_keys") + Rise("expired_keys");
        return new Sample(at, last.Work + (changes * WorkPerChange) + bytes, last.Bytes + bytes);

        double Rise(string field) => Math.Max(0, info.Number(field) - Info.Number(field));
    }

    /// <param name="exited">The fork that has exited since the previous answer; null if none has.</param>
    /// <param name="info">The new answer.</param>
    void JudgeExit(Fork? exited, RedisInfo info)
    {
        // A fork that is aborted leaves the figure of the previous one.
        var field = Info.IsRewritingAof ? "aof_last_cow_size" : "rdb_last_cow_size";
        WasForkAborted = exited is not null && info.Number(field) == Info.Number(field);
        var isTypical = exited is { IsSeenEarly: true } && ForkWork >= LeastTypicalWork
            && info.KeyMemory - exited.KeyMemory < (_samples[^1].Bytes - exited.FirstBytes) / 4;
        CompletedCost = isTypical && !WasForkAborted ? info.Number(field) / ForkWork : null;
    }

    /// <param name="at">Now.</param>
    /// <param name="notBefore">When the server last answered without this fork.</param>
    Fork Begin(TimeSpan at, TimeSpan? notBefore)
    {
        var age = Math.Max(Info.Number("rdb_current_bgsave_time_sec"), Info.Number("aof_current_rewrite_time_sec"));
        var began = Later(at - (Second * (Math.Max(0, age) + 1)), notBefore ?? TimeSpan.MinValue);
        var work = ValueAt(began, one => one.Work);
        return new Fork(began, at, Info.ResidentMemory, work)
        {
            KeyMemory = Info.KeyMemory,
            FirstBytes = ValueAt(began, one => one.Bytes),
            ReportedAt = began,
            ReportedWork = work,

            // The work of a fork that was found running is a guess.
            Earlier = notBefore is null ? null : (0, Work),
        };
    }

    /// <summary>
    /// A report has its age in whole seconds, so each answer narrows down when it was made. The first report comes as
    /// the fork starts, and tells nothing about the writes around it.
    /// </summary>
    Fork WithReport(Fork fork, TimeSpan at)
    {
        var earliest = at - (Second * (Info.Number("current_cow_size_age") + 1));
        if (fork.FirstReport > 0 && Info.CopiedMemory != fork.FirstReport)
        {
            // A fork reports at most once a second.
            earliest = Later(earliest, fork.Began + Second);
        }
        else if (Info.CopiedMemory == 0 || (earliest < fork.SeenAt + Second && fork.IsSeenEarly))
        {
            return fork with { FirstReport = Info.CopiedMemory };
        }

        var reportedAt = Later(earliest, fork.ReportedAt);
        var work = ValueAt(reportedAt, one => one.Work);
        var isNew = fork.Reported > 0 && Info.CopiedMemory != fork.Reported && work - fork.ReportedWork >= LeastWork;
        return fork with
        {
            Earlier = isNew ? (fork.Reported, fork.ReportedWork) : fork.Earlier,
            Reported = Info.CopiedMemory,
            ReportedAt = reportedAt,
            ReportedWork = work,
        };
    }

    double RateOf(Func<Sample, double> value) => _samples is [.., var last]
        ? (value(last) - ValueAt(last.At - RateSpan, value)) / RateSpan.TotalSeconds
        : 0;

    /// <summary>On the line between two answers; before the first answer, on that between the first two.</summary>
    double ValueAt(TimeSpan at, Func<Sample, double> value)
    {
        if (_samples.Count < 2)
        {
            return value(_samples[0]);
        }

        var index = Math.Clamp(_samples.FindLastIndex(sample => sample.At <= at), 0, _samples.Count - 2);
        var (one, next) = (_samples[index], _samples[index + 1]);
        return next.At == one.At
            ? value(one)
            : value(one) + ((value(next) - value(one)) * ((at - one.At) / (next.At - one.At)));
    }

    static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>The sums of work and of written bytes up to an answer, and the memory then.</summary>
    readonly record struct Sample(TimeSpan At, double Work, double Bytes)
    {
        public long Lasting { get; init; }

        public long Resident { get; init; }

        public long Wasted { get; init; }

        public Sample With(MemoryUse use) => this with
        {
            Lasting = use.Lasting,
            Resident = use.Info.ResidentMemory - use.Releasable + use.Sockets,
            Wasted = use.Fragmentation + use.Sockets,
        };
    }

    /// <summary>The times are the earliest that fit the answers, so that no write is overlooked.</summary>
    sealed record Fork(TimeSpan Began, TimeSpan SeenAt, long Resident, double FirstWork)
    {
        /// <summary>False for a fork that an earlier operator has watched so far.</summary>
        public bool IsSeenEarly => SeenAt - Began <= 2 * Second;

        public long KeyMemory { get; init; }

        public double FirstBytes { get; init; }

        /// <summary>The report from its start; 0 until that has been seen.</summary>
        public long FirstReport { get; init; }

        public long Reported { get; init; }

        public TimeSpan ReportedAt { get; init; }

        public double ReportedWork { get; init; }

        /// <summary>The bytes and the work of the report before; null if there is none to compare with.</summary>
        public (long Copied, double Work)? Earlier { get; init; }
    }
}
