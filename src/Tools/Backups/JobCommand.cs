using System.Diagnostics;
using System.Text.Json;
using Slotwise.Data;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores;
using Slotwise.Data.Restores.Jobs;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;
using Slotwise.Data.Streams;
using Slotwise.Entities.Validation;

namespace Slotwise.Tools.Backups;

/// <summary>The entry point of a Job's pod. A killed pod reports nothing, and Kubernetes replaces it.</summary>
static class JobCommand
{
    public const string ReportFile = "/dev/termination-log";

    /// <summary>Kubernetes truncates a longer termination message, which makes it unparsable.</summary>
    const int MaxReportLength = 4000;

    public static Command Build()
    {
        var command = new Command("job", "Runs a backup or a restore for the operator") { Hidden = true };
        var version = new Option<string>(JobObjects.VersionOption);
        version.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string>() != JobObjects.Version)
            {
                result.AddError($"{version.Name} must be {JobObjects.Version}, the version of this image");
            }
        });
        command.Add(version);
        command.Add(ArchiverCommand.Build());
        command.SetAction(async (result, token) =>
        {
            var text = Environment.GetEnvironmentVariable(JobTask.Variable)
                ?? throw new UserErrorException("this runs only in the operator's Jobs: use slotwise backup or import");
            var report = await RunAsync(JsonSerializer.Deserialize(text, JobJson.Default.JobTask)!, token);
            result.InvocationConfiguration.Output.WriteLine($"{report.Reason}: {report.Message}");
            report = report with { Message = KeyText.Redact(report.Message) };
            while (report.ToJson().Length > MaxReportLength && report.Message.Length > 0)
            {
                report = report with { Message = report.Message[..(report.Message.Length / 2)] };
            }

            await File.WriteAllTextAsync(ReportFile, report.ToJson(), CancellationToken.None);
            return report.Reason is JobReport.Completed or JobReport.Restored or JobReport.StartedEmpty ? 0 : 1;
        });
        return command;
    }

    static async Task<JobReport> RunAsync(JobTask task, CancellationToken token)
    {
        var loader = LoaderOf(task);
        try
        {
            if (ReadServers().LackCpuRequest)
            {
                CpuAffinity.LeaveOneCpuFree();
            }

            using var store = JobStores.AddressOf(task.Store, Environment.GetEnvironmentVariable).Open();
            return task.Source is null ? await BackUpAsync(task, store, token)
                : task.InPlace is not null
                    ? await InPlaceRestoreJob.RunAsync(task, SourceOf(task, store), loader, token)
                : await RestoreAsync(task, store, loader, token);
        }
        catch (TransferException error)
        {
            return Describe(error, token);
        }
        finally
        {
            await (loader?.StopAsync(CancellationToken.None) ?? Task.CompletedTask);
        }
    }

    static JobReport Describe(TransferException error, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var isTransient = error.IsTransient || error.Reason is Failure.ClusterUnavailable or Failure.ClusterIncomplete;
        return new JobReport($"{error.Reason}", error.Message) { IsTransient = isTransient };
    }

    static async Task<JobReport> BackUpAsync(JobTask task, IStore store, CancellationToken token)
    {
        var identity = ReadSecret(JobSecret.IdentityKey);
        var took = Stopwatch.StartNew();
        var servers = ServersOf(new(task.Namespace, task.Cluster), Credentials.BackupUser);
        var owner = BackupOwner.Of(task.Cluster, identity, task.ClusterCreatedAt);
        var orders = task.Exemptions is { } exemptions
            ? new ProtectionOrders
            {
                Pinned = exemptions.Pinned,
                Unpinned = exemptions.Unpinned,
                Released = exemptions.Released,
                LostAt = exemptions.LostAt,
            }
            : new ProtectionOrders();
        var backup = new Backup(servers, store, task.Namespace, owner)
        {
            Key = FindKey(task.Store),
            Protection = orders,
            StartsPinned = task.IsPinned,
            IsStandby = ReadServers().IsStandby,
            RestoredFrom = ReadServers().RestoredFrom,
        };
        backup.Warnings.AddRange(task.Remark is null ? [] : [task.Remark]);

        // Apply retention before the backup too, so that lowering spec.backup.keep frees a full store.
        var kept = DeleteOld();
        Manifest made;
        try
        {
            made = await TransferView.ShowAsync(backup.Progress, () => backup.RunAsync(token));
        }
        catch (TransferException error)
        {
            return Describe(error, token) with { Kept = kept };
        }

        var seconds = (int)Math.Ceiling(took.Elapsed.TotalSeconds);
        var stored = new StoredBackup(made.Id, task.Store, identity, made.TakenAt, made.Keys, made.Bytes, seconds)
        {
            Consistent = made.Consistent,
            Verified = $"{made.Verified}",
        };
        kept = DeleteOld() ?? kept;
        backup.Warnings.AddRange(store.KeepsDeletedVersions ? [JobStores.VersioningWarning] : []);
        var message = string.Join("; ", backup.Warnings.Distinct().Prepend(TransferOptions.Describe(made)));
        return new JobReport(JobReport.Completed, message) { Backup = stored, Kept = kept };

        KeptBackups? DeleteOld()
        {
            try
            {
                var retention = new Retention(task.Keep?.Last, task.Keep?.Days) { Protection = orders };
                return retention.Apply(store, owner, DateTimeOffset.UtcNow, token) is var (since, older, held)
                    ? KeptBackups.Of(KeptBackups.SeriesIdOf(identity, task.Store), since, older) with
                    {
                        Held = [.. held.Select(one => new HeldBackup(one.Id, one.Keys))],
                    }
                    : null;
            }
            catch (TransferException error)
            {
                backup.Warnings.Add($"old backups may be left over: {error.Message}");
                return null;
            }
        }
    }

    static async Task<JobReport> RestoreAsync(JobTask task, IStore store, Loader? loader, CancellationToken token)
    {
        var servers = ServersOf(new(task.Namespace, task.Cluster), Credentials.RestoreUser);
        var source = task.Source!;
        var import = new Import(servers)
        {
            AllowsEviction = task.AllowsEviction,
            Choice = new KeyChoice(source.Database, source.Keys),
            Loader = loader,
        };
        var restore = new Restore(import, SourceOf(task, store))
        {
            MayStartEmptyAs = source.StartEmptyIfNoBackup == true ? task.Cluster : null,
            Guard = task.Recovery is var (uid, approval, _)
                ? new(task.Namespace, task.Cluster, uid, approval) { OtherStore = JobStores.OwnAddressOf(task) }
                : null,
        };

        var result = await TransferView.ShowAsync(import.Progress, () => restore.RunAsync(token));
        if (restore.HasStartedEmpty)
        {
            var whose = source.Cluster is null ? "" : $" of {source.Cluster}";
            return new(JobReport.StartedEmpty, $"{store.Location} had no backup{whose}, so the cluster started empty");
        }

        var found = restore.Chosen.Moment is { } moment
            ? $"{moment.Cluster} at {HistoryTime.Format(moment.At)}"
            : restore.Chosen.Backup?.Id ?? "the files";

        // No result means that the cluster already had keys. An earlier pod of this Job must have written them: clients
        // cannot write yet, and the operator starts no Job on keys that are not marked as coming from a restore.
        if (result is null)
        {
            return new(JobReport.Restored, "a pod finished the restore, but its figures and warnings are unknown");
        }

        var skipped = restore.Chosen.Skipped;
        var report = new JobReport(JobReport.Restored, $"{found}: {TransferOptions.Describe(result, "restored")}")
        {
            Origin = restore.FindOrigin(task.Namespace, task.Cluster),
            LargerBackup = skipped.WithMoreKeys,
            WasExplicit = restore.IsExplicit ? true : null,
        };
        return restore.IsExplicit
            ? report with { SuccessorWrites = skipped.Successor?.Warning, SuggestedId = skipped.Successor?.Id }
            : report with { NewerHistory = skipped.Newer, SuggestedId = skipped.SuggestedId };
    }

    public static RestoreSource SourceOf(JobTask task, IStore store)
    {
        // Zip archives and history streams need temporary files. This is the pod's only writable directory.
        Environment.SetEnvironmentVariable("TMPDIR", JobObjects.LoaderDirectory);
        return new(store, FindKey(task.Store))
        {
            Id = task.Source!.Time == RestoreTime.Latest ? BackupCatalogue.Latest : task.Source.Id,
            Time = task.Source.Time is { } time ? RestoreTime.Parse(time) : null,
            WantsNewestSecond = task.Source.Time == RestoreTime.Latest,
            Cluster = task.Source.Cluster,
            Files = task.Source.Files,
            ReplayHosts = task.HasLoader ? [new SidecarHost(JobObjects.LoaderDirectory)] : [],
            ReplayLimits = LimitsOf(task.Replay),
            RestoreId = task.Replay?.Restore,
        };
    }

    public static Loader? LoaderOf(JobTask task) =>
        task.HasLoader ? new Loader(new("127.0.0.1", ClusterPorts.Data), JobObjects.LoaderDirectory) : null;

    static ReplayLimits LimitsOf(ReplayTask? replay) => new()
    {
        Memory = replay?.Memory,
        Processors = replay?.Processors ?? Environment.ProcessorCount,
        ConfiguredScratch = replay?.GivenScratch,
        RequestedScratch = replay?.RequestedScratch,
        Settings = replay?.Settings ?? "",
    };

    public static EncryptionKey? FindKey(BackupStore store, string file = JobObjects.KeyFile) =>
        store.EncryptionSecret is not { } secret ? null
        : File.Exists(file) ? new EncryptionKey(File.ReadAllBytes(file))
        : throw new TransferException(
            Failure.WrongKey,
            $"store.encryptionSecret: there is no key {secret.Key} in a Secret {secret.Name}: add it");

    /// <summary>
    /// Returns a function that reads the servers' addresses and login from the Job's mounted Secret. It rereads them on
    /// each call, as pods, passwords and certificates can change while the Job runs.
    /// </summary>
    public static ServerList ServersOf(NamespacedName cluster, string user) => _ =>
    {
        var servers = ReadServers();
        var login = new RedisCredentials(user, ReadSecret(user));
        return Task.FromResult<IReadOnlyList<ServerAddress>>(
        [
            .. from pod in servers.Pods
               let host = ClusterNames.StableHost(cluster, pod.Name)
               select new ServerAddress(
                   pod.Name, new(host, servers.Port) { Tls = servers.Tls }, login, pod.MemoryLimit),
        ]);
    };

    static JobServers ReadServers() =>
        JsonSerializer.Deserialize(ReadSecret(JobSecret.ServersKey), JobJson.Default.JobServers)!;

    public static string ReadSecret(string key) =>
        $"{JobObjects.SecretDirectory}/{key}" is var path && File.Exists(path)
        ? File.ReadAllText(path)
        : throw new TransferException(Failure.ClusterUnavailable, "this pod has lost access: check the cluster's spec");
}
