using Slotwise.Data;
using Slotwise.Data.Catalogue;
using Slotwise.Entities.Defaults;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Tools.Backups;

/// <summary>The output of <c>slotwise backup delete</c>.</summary>
/// <param name="Expired">The RedisBackups that referred to the deleted files, and are now marked Expired.</param>
sealed record DeleteResult(string Id, int Files, long Bytes, IReadOnlyList<string> Expired);

/// <summary>
/// Runs <c>slotwise backup delete</c>: deletes a backup's files if nothing needs them, and marks its RedisBackup as
/// Expired. Running it again completes an interrupted deletion.
/// </summary>
sealed class DeleteRun(BackupSource source, BackupId id, bool isForced, CancellationToken token)
{
    readonly BackupRemoval _removal = new(source.Store, id, token);

    /// <summary>The namespaces that were searched for resources that use the backup; null for all.</summary>
    List<string>? _listedNamespaces;

    bool IsDirectory => source.Named is null && !BackupSource.IsUrl(source.Store.Location);

    /// <summary>Whether the CLI made the backup in a local directory, so no RedisBackup or pod can use it.</summary>
    bool IsLocal => id.IsPinned && IsDirectory;

    public async Task<DeleteResult> RunAsync()
    {
        var files = _removal.ListFiles();
        var backupNamespace = ReadNamespace();
        var uses = await ReadUsesAsync(backupNamespace);
        if (files is [] && (source.Named is null || !uses.Referrers.Any()))
        {
            var advice = uses.PossibleReferrers.Select(AdviseDeleteByName).FirstOrDefault()
                ?? "see slotwise backup list";
            throw new UserErrorException($"{source.Store.Location} has no backup {id}: {advice}");
        }

        if (uses.FindRestoring(countsStalled: !isForced) is { } reader)
        {
            throw new UserErrorException(
                $"RedisCluster {NamespacedName.Of(reader)} may be restoring {id}: wait until it is Ready, or delete "
                + "that cluster");
        }

        if (uses.OpenRestore is { } restore)
        {
            throw new UserErrorException(
                $"RedisRestore {NamespacedName.Of(restore)} may need {id}: wait for it to finish, or delete it");
        }

        var ns = backupNamespace
            ?? uses.Referrers.FirstOrDefault()?.Metadata.NamespaceProperty
            ?? source.Named?.Namespace ?? "";
        List<string> objections = [.. ListObjections(uses, ns), .. await CheckRetentionAsync(uses, ns)];
        if (!isForced && objections is not [])
        {
            throw new UserErrorException($"{string.Join("; ", objections)}. To delete it all the same, add --force");
        }

        objections.ForEach(objection => Console.Error.WriteLine($"Warning: --force overrides that {objection}."));

        // Dry-run the RedisBackup updates first, so that a user who may not make them deletes no files.
        await CorrectAsync(uses, ns, isDryRun: true);
        try
        {
            _removal.DeleteManifest();
            await CorrectAsync(uses, ns, isDryRun: false);
            _removal.DeleteRest();
        }
        catch
        {
            await Console.Error.WriteLineAsync($"A part of {id} may be deleted. To finish, delete that id again.");
            throw;
        }

        if (source.Store.KeepsDeletedVersions)
        {
            await Console.Error.WriteLineAsync($"Warning: {JobStores.VersioningWarning}.");
        }

        if (uses.MayBeLastGood(ns))
        {
            await Console.Error.WriteLineAsync(CommandHints.AddContext(
                $"Warning: the status and alerts of {id.Owner.Name} may still count it as the last good backup. Make "
                + $"another: slotwise backup create {id.Owner.Name} -n {ns}"));
        }

        string[] expired = [.. uses.Referrers.Select(one => one.Metadata.Name!)];
        return new DeleteResult($"{id}", files.Count, files.Sum(file => file.Size), expired);
    }

    static string AdviseDeleteByName(RedisBackup backup) =>
        $"RedisBackup {backup.Metadata.Name} has that id, possibly in another store: run slotwise backup delete "
        + $"{backup.Metadata.Name} -n {backup.Metadata.NamespaceProperty}";

    /// <summary>
    /// Reads from the backup's manifest which namespace it was taken in, as same-named clusters in different namespaces
    /// may share a store. Returns null if the manifest is unreadable.
    /// </summary>
    string? ReadNamespace()
    {
        try
        {
            return new BackupCatalogue(source.Store, token).Read($"{id}").Namespace;
        }
        catch (TransferException error) when (!error.IsTransient)
        {
            return null;
        }
    }

    IEnumerable<string> ListObjections(BackupUses uses, string ns)
    {
        if (_listedNamespaces?.Contains(ns) == false && !IsLocal)
        {
            yield return $"pins, holds and restores of {id} cannot be checked: ask for the right to list "
                + $"redisclusters and redisbackups in {(ns.Length == 0 ? "all namespaces" : $"namespace {ns}")}";
        }

        if (source.Named is { } named && (named.Cluster, named.Namespace) != (id.Owner.Name, ns))
        {
            yield return $"{id} is a backup of {ns}/{id.Owner.Name}: name that cluster";
        }

        if (uses.RestoringCluster is { } cluster)
        {
            yield return $"{id} may be needed to undo the restore of {NamespacedName.Of(cluster)}: finish that";
        }

        foreach (var other in uses.PossibleReferrers)
        {
            yield return AdviseDeleteByName(other);
        }

        foreach (var pin in uses.Referrers.Concat(uses.PossibleReferrers).Where(one => one.Spec.Pinned == true))
        {
            yield return $"{id} is pinned: set spec.pinned of RedisBackup {NamespacedName.Of(pin)} to false";
        }
    }

    async Task<List<string>> CheckRetentionAsync(BackupUses uses, string ns)
    {
        var objections = new List<string>();
        var release = "make sure that nobody needs it";
        DateTimeOffset? lostAt = null;
        if (uses.FindOwner(ns) is not null)
        {
            release = $"put its id into the annotation {RedisClusterAnnotations.ReleaseBackups} of RedisCluster "
                + id.Owner.Name;
            var name = new NamespacedName(ns, ClusterNames.CredentialsSecret(id.Owner.Name));
            try
            {
                lostAt = KeyLossAnnotation.Of(await source.Api.FindAsync<V1Secret>(name, token))?.At;
            }
            catch (KubernetesApiException error) when (error.IsForbidden)
            {
                objections.Add($"a recent loss of keys may hold {id}: ask for the right to get Secret {name}");
            }
        }

        try
        {
            objections.AddRange(_removal.ListObjections(uses.OrdersOf(ns, lostAt), release).Distinct());
        }
        catch (TransferException error) when (!error.IsTransient)
        {
            objections.Add($"the store's pins and holds cannot be read: {error.Message}");
        }

        return objections;
    }

    async Task<BackupUses> ReadUsesAsync(string? backupNamespace)
    {
        const string Unknown = "Kubernetes cannot be asked about RedisBackups and running restores";
        var none = new BackupUses(id, JobStores.Normalize(source.Store.Location), [], [])
        {
            Server = source.Named is { } named
                ? JobStores.ServerOf(named.Store, named.Namespace)
                : source.Store.Endpoint,
            IsDirectory = IsDirectory,
        };
        try
        {
            return await AddAsync(none, ns: null) ?? await AddAllowedAsync(none, backupNamespace);
        }
        catch (Exception error) when (source.Named is null && ErrorText.TryDescribe(error) is { } cause)
        {
            var hasNoKubeconfig = error is KubernetesConfigurationException { IsAbsent: true };
            var maySkipCheck = isForced || IsLocal || hasNoKubeconfig;
            if (!maySkipCheck)
            {
                throw new UserErrorException($"{Unknown} ({cause}). To delete all the same, add --force", error);
            }

            await Console.Error.WriteLineAsync($"Warning: {Unknown}.");
            return none;
        }
    }

    async Task<BackupUses> AddAllowedAsync(BackupUses uses, string? backupNamespace)
    {
        _listedNamespaces = [];
        foreach (var ns in new[] { backupNamespace, source.Namespace }.OfType<string>().Distinct())
        {
            if (await AddAsync(uses, ns) is { } more)
            {
                uses = more;
                _listedNamespaces.Add(ns);
            }
        }

        await Console.Error.WriteLineAsync(
            "Warning: you may not list all redisclusters and redisbackups. Checked namespaces: "
            + $"{string.Join(", ", _listedNamespaces.DefaultIfEmpty("none"))}.");
        return uses;
    }

    /// <summary>
    /// Adds the RedisClusters, RedisBackups and RedisRestores of one namespace (null for all) to those that are checked
    /// for a use of the backup. Returns null if listing either of the first two is forbidden.
    /// </summary>
    async Task<BackupUses?> AddAsync(BackupUses uses, string? ns)
    {
        try
        {
            var all = new ListOptions { Limit = null };
            var clusters = await source.Api.Client.ListAsync<RedisCluster>(ns, all, token);
            var backups = await source.Api.Client.ListAsync<RedisBackup>(ns, all, token);
            var restores = await source.Api.Client.ListAsync<RedisRestore>(ns, new() { Limit = null }, token);
            return uses with
            {
                Clusters = [.. uses.Clusters, .. clusters.Items.Select(RecordedDefaults.FillFromStatus)],
                Backups = [.. uses.Backups, .. backups.Items],
                Restores = [.. uses.Restores, .. restores.Items],
            };
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            return null;
        }
    }

    async Task CorrectAsync(BackupUses uses, string ns, bool isDryRun)
    {
        foreach (var correction in uses.ListCorrections(ns))
        {
            try
            {
                await correction.ExecuteAsync(isDryRun ? source.Api.Client : source.Writer, CancellationToken.None);
            }
            catch (KubernetesApiException error) when (error.IsNotFound)
            {
                // The resource was deleted meanwhile, so it needs no update.
            }
        }
    }
}
