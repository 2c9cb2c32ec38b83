using Slotwise.Data.Catalogue;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>
/// Imports RDB files into a running cluster. It does not checkpoint: after an interruption it reads the files again,
/// and servers skip the keys that they already have. That also restores keys that a failover has lost.
/// </summary>
public sealed class Import(ServerList servers)
{
    static readonly TimeSpan ReplicationTimeout = TimeSpan.FromMinutes(5);
    static readonly TimeSpan CountTimeout = TimeSpan.FromSeconds(10);

    readonly EvictionWatch _evictions = new();

    /// <summary>The cluster's key count before the import's first write, or null until then.</summary>
    long? _keysBefore;

    public bool Replaces { get; init; }

    /// <summary>Whether keys are written even if they may not fit in memory.</summary>
    public bool AllowsEviction { get; init; }

    public KeyChoice Choice { get; init; } = KeyChoice.None;

    public Loader? Loader { get; init; }

    public TransferProgress Progress { get; init; } = new();

    /// <summary>Whether this import is part of a RedisRestore, which itself checks that the keys fit.</summary>
    internal bool IsInPlace { get; init; }

    /// <summary>
    /// Whether the cluster's matching keys are deleted before the import, as in an Exact restore. A key pattern that
    /// matches nothing in the files is then no error.
    /// </summary>
    internal bool FollowsDeletion { get; init; }

    internal ServerList Servers => servers;

    public Task<ImportResult> RunAsync(IReadOnlyList<RdbFile> files, CancellationToken token)
    {
        CheckedFiles? found = null;
        return Workers.RetryAsync(TryAsync, Progress, token);

        async Task<ImportResult> TryAsync()
        {
            found ??= await CheckAsync(files, isNewCluster: false, token);
            await using var cluster =
                await ConnectedCluster.OpenAsync(servers, SystemPlatform.Instance, Progress, token);
            var beforeFirstAttempt = _keysBefore;
            var result = await WriteAsync(cluster, found, token);
            return beforeFirstAttempt is { } before
                ? result.WithEstimate(
                    kept: found.Keys - (await cluster.CountKeysAsync(token) - before),
                    "the growth of the cluster's number of keys")
                : result;
        }
    }

    /// <summary>Describes what a failed or interrupted import has left in the cluster.</summary>
    public async Task<string> DescribeLeftoversAsync()
    {
        if (_keysBefore is not { } before)
        {
            return "no key was written";
        }

        const string Remedy = "Those keys stay: run the import again to add the rest";
        using var limit = new CancellationTokenSource(CountTimeout);
        try
        {
            await using var cluster =
                await ConnectedCluster.OpenAsync(servers, SystemPlatform.Instance, new TransferProgress(), limit.Token);
            var now = cluster.Masters.Sum(master => master.Info.KeyCount);
            return $"the import is incomplete: the cluster had {Plural.WithSeparators(before, "key")}, "
                + $"and has {now:N0} now{(Replaces ? ", some maybe overwritten" : "")}. {Remedy}";
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Catch every type of error, because listing the servers may also throw Kubernetes errors.
            return $"the import is incomplete, and the number of keys that were written is unknown. {Remedy}";
        }
    }

    internal async Task<CheckedFiles> CheckAsync(
        IReadOnlyList<RdbFile> files, bool isNewCluster, CancellationToken token)
    {
        await using var cluster = await ConnectedCluster.OpenAsync(servers, SystemPlatform.Instance, Progress, token);
        var target = await ImportTarget.ReadAsync(cluster.Masters, token) with { Choice = Choice };
        Progress.Begin("checking", files.Sum(file => file.Stored.Size));
        var checking = Workers.RunAsync(files, Loader is null ? Workers.MaxReaders : 1, Check, token);
        await cluster.KeepAliveAsync(checking, token);
        var surveys = await checking;
        var choice = new FileSelection(target, token);
        var choosing = Task.Run(() => choice.Choose(surveys), token);
        await cluster.KeepAliveAsync(choosing, token);
        var found = new CheckedFiles(target, await choosing, isNewCluster)
        {
            SelectionWarnings = choice.Warnings,
            GapWarnings = choice.GapWarnings,
        };
        var needed = FollowsDeletion ? new KeyChoice(Choice.Database, patterns: null) : Choice;
        KeyTally.AssertValidChoice(needed, [.. found.Surveys.Select(survey => survey.Tally)]);
        foreach (var shard in AllowsEviction || IsInPlace ? [] : cluster.Shards)
        {
            await MemoryFit.AssertAsync(shard, found, Replaces, token);
        }

        return found;

        FileSurvey Check(RdbFile file, CancellationToken stop)
        {
            try
            {
                var survey = file.ReadKeys(reader => FileSurvey.Read(file, reader, target), Progress, stop);
                AssertAcceptsStreams(cluster, target, survey, stop);
                return survey.FirstOfModule.Count > 0 && FindRefusedModule(cluster, target, survey, stop) is { } type
                    ? throw new TransferException(
                        Failure.UnsupportedData,
                        $"{file.Stored.Name} has values of the module type {type}, which these servers cannot load: "
                        + "add that module, or a newer version of it, to spec.modules")
                    : survey;
            }
            catch (TransferException error) when (error.Reason == Failure.UnknownFormat && Loader is not null)
            {
                return Loader.SurveyAsync(file, target, stop).Await();
            }
        }
    }

    internal async Task<ImportResult> WriteAsync(ConnectedCluster cluster, CheckedFiles files, CancellationToken token)
    {
        var (target, surveys, _) = files;
        _keysBefore ??= cluster.Masters.Sum(master => master.Info.KeyCount);
        Progress.Begin("writing", files.Bytes, files.Keys);
        var functions = surveys.SelectMany(survey => survey.Functions)
            .Where(code => !FollowKeys.IsOwnLibrary(code))
            .DistinctBy(Convert.ToBase64String)
            .ToList();
        await Task.WhenAll(cluster.Shards.Select(shard => LoadFunctionsAsync(shard.Master, functions, token)));

        // Files that may share a key are written sequentially, because their order decides which value wins.
        var writing = _evictions.GuardAsync(
            [.. cluster.Shards.Where(shard => !MayEvict(shard, files)).Select(shard => shard.Master)],
            stop => Workers.RunAsync(surveys, files.AreDisjoint ? Workers.MaxReaders : 1, Write, stop),
            token);
        await cluster.KeepAliveAsync(writing, token);
        var kept = (await writing).Sum();
        var confirming = Task.WhenAll(cluster.Shards.Select(shard => ConfirmAsync(shard, files, token)));
        await cluster.KeepAliveAsync(confirming, token);
        var warnings = await confirming;

        // Check this last, for all shards: the keys are only safe if no master that took them has failed over.
        await cluster.AssertUnchangedAsync(token);
        return new ImportResult(
            files.Keys - kept,
            kept,
            surveys.Sum(survey => survey.Expired),
            functions.Count,
            files.Bytes,
            [.. files.GapWarnings, .. warnings.OfType<string>(), .. files.ListWarnings(Replaces)])
        {
            LeftBehind = surveys.Sum(survey => survey.Tally.LeftBehind),
        };

        long Write(FileSurvey survey, CancellationToken stop)
        {
            using var writer = new ClusterWriter(cluster, target, Replaces, stop);
            return survey.NeedsLoader
                ? Loader!.WriteAllAsync(survey, writer, Progress, stop).Await()
                : survey.File.ReadKeys(reader => writer.WriteAll(survey, reader, Progress), Progress, stop);
        }
    }

    static void AssertAcceptsStreams(
        ConnectedCluster cluster, ImportTarget target, FileSurvey survey, CancellationToken token)
    {
        using var writer = new ClusterWriter(cluster, target, replaces: false, token);
        if (survey.HasStreams
            && survey.File.ReadKeys(reader => writer.FindRefusedStream(survey, reader), null, token) is { } refusal)
        {
            throw refusal.WithLocation(survey.Name);
        }
    }

    /// <summary>
    /// Whether a master may evict keys during the import: the user allows it, it is a new cache, or it gets no keys, so
    /// the import cannot be the cause.
    /// </summary>
    bool MayEvict(Shard shard, CheckedFiles files) =>
        AllowsEviction || MemoryFit.IsNewCache(shard, files) || !files.HaveKeysIn(shard.Node.Slots);

    string? FindRefusedModule(ConnectedCluster cluster, ImportTarget target, FileSurvey survey, CancellationToken token)
    {
        try
        {
            return Probe(ignoresMemory: false);
        }
        catch (TransferException error) when (error.Reason == Failure.DoesNotFit && IsInPlace)
        {
            // Probe again, ignoring maxmemory: the restore may still free this master's memory, or send it no keys.
            return Probe(ignoresMemory: true);
        }

        string? Probe(bool ignoresMemory)
        {
            using var writer = new ClusterWriter(cluster, target, replaces: false, token);
            return survey.File.ReadKeys(reader => writer.FindRefusedModule(survey, reader, ignoresMemory), null, token);
        }
    }

    async Task LoadFunctionsAsync(Server master, List<byte[]> functions, CancellationToken token)
    {
        foreach (var code in functions)
        {
            RedisCommand load = Replaces ? new("FUNCTION", "LOAD", "REPLACE", code) : new("FUNCTION", "LOAD", code);
            var reply = (await master.SendAsync([load], Server.ReplyTimeout, token))[0];
            if (reply.ErrorText.Split(' ') is not ["ERR", "Library", .., "already", "exists"])
            {
                master.Check("a function library", reply);
            }
        }
    }

    /// <summary>Waits until replicas have the keys, and checks that the master has evicted none.</summary>
    /// <returns>A warning, or null.</returns>
    async Task<string?> ConfirmAsync(Shard shard, CheckedFiles files, CancellationToken token)
    {
        var caughtUp = await Task.WhenAll(
            shard.Replicas.Select(replica => shard.TryCatchUpAsync(replica, ReplicationTimeout, token)));
        var evicted = $"{shard.Master} has evicted keys";
        if (await _evictions.HasEvictedAsync(shard.Master, token))
        {
            return MayEvict(shard, files) ? evicted : throw MemoryFit.DoesNotFit(evicted);
        }

        return caughtUp.Contains(false) ? $"a replica of {shard.Master} does not have the keys yet" : null;
    }
}
