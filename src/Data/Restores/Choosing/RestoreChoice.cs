namespace Slotwise.Data.Restores.Choosing;

/// <summary>
/// The backup or archived second that <c>latest</c> resolves to, and the alternatives that were skipped. The CLI and
/// the operator's Jobs share this logic.
/// </summary>
sealed record RestoreChoice(RestorePoint Point, SkippedPoints Skipped)
{
    /// <summary>The precision of the time of a loss, which is derived from a server's uptime in seconds.</summary>
    public static readonly TimeSpan LossTimePrecision = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Resolves <c>latest</c>, without any I/O, to the backup or archived second with the newest client write that no
    /// restore has undone. It throws rather than choose older data because newer data is damaged, the data of a
    /// same-named cluster that ran concurrently, or an empty state that follows one with keys.
    /// </summary>
    public static RestoreChoice Choose(LatestRequest request, StoreContents contents)
    {
        var store = FilterByRequest(request, contents);
        var acceptsSeconds = request.AcceptsSeconds && store.Histories.Count > 0;
        if (request.AcceptsSeconds && store.HistoryError is { } damage)
        {
            var known = store.Histories.Max(history => history.Outline.ArchivedUntil) is { } end
                ? $". The newest time that is known is {HistoryTime.Format(end)}"
                : "";
            throw new TransferException(damage.Reason, damage.Message + known, damage);
        }

        if (acceptsSeconds)
        {
            SameNameClusters.RefuseSeveralNames(store);
        }
        else
        {
            SameNameClusters.RefuseAmbiguousBackups(store);
            store = store.Manifests.LastOrDefault() is { } one
                ? FilterByCluster(store, one.Cluster, one.Namespace)
                : store;
        }

        var timeline = new Timeline(store, request.Choice);
        var points = ListPoints(request, timeline);
        var chosen = points.Where(point => (acceptsSeconds || !point.IsSecond) && !timeline.IsUndone(point.At))
            .OrderByDescending(point => point.MeanWrittenAt)
            .ThenBy(point => point.IsPartialCopy)
            .ThenByDescending(point => point.At)
            .ThenByDescending(point => point.IsSecond)
            .FirstOrDefault();
        RefuseDamagedNewer(request, store, chosen);
        if (chosen is null)
        {
            throw NotFound(request, store, points);
        }

        // A history may end with a point that combines each shard's newest second. It replaces the chosen second.
        chosen = points.Find(one => one.Mixed is not null && chosen.IsSecond && one.Owner == chosen.Owner
            && !timeline.IsUndone(one.At)) ?? chosen;
        if (chosen.IsSecond)
        {
            SameNameClusters.RefuseAmbiguousHistories(store);
        }
        else
        {
            SameNameClusters.RefuseAmbiguousBackups(store);
        }

        var choice = new RestoreChoice(chosen, SkippedPoints.Of(chosen, points, timeline, store));
        if (!request.AcceptsEmpty)
        {
            choice.RefuseEmpty(points);
        }

        return choice;
    }

    /// <summary>
    /// Lists, for warnings, the alternatives to a backup or archived second that is already chosen: named by the user,
    /// used by an interrupted restore, or picked before its key count was known.
    /// </summary>
    public static RestoreChoice Review(RestorePoint point, LatestRequest request, StoreContents contents)
    {
        var store = FilterByCluster(FilterByRequest(request, contents), point.Owner.Name, point.Namespace);
        var timeline = new Timeline(store, request.Choice);
        point = timeline.WithOrigin(point);
        return new(point, SkippedPoints.Of(point, ListPoints(request, timeline), timeline, store));
    }

    static StoreContents FilterByCluster(StoreContents store, string name, string ns) =>
        store.Filter(owner => owner.Name == name, ns);

    static StoreContents FilterByRequest(LatestRequest request, StoreContents contents)
    {
        var store = contents.Filter(request.Matches, request.Namespace);
        if (request.LostAt is not null)
        {
            store = store with { Histories = [.. store.Histories.Where(history => history.Owner == request.Owner)] };
        }

        return request is { AcceptsSeconds: true, Owner: { } own }
            ? SameNameClusters.WithoutConcurrent(own, store)
            : store;
    }

    static List<RestorePoint> ListPoints(LatestRequest request, Timeline timeline) => timeline.ListPoints(
        backupsBefore: request.LostAt ?? DateTimeOffset.MaxValue,
        secondsUntil: request.LostAt - LossTimePrecision ?? DateTimeOffset.MaxValue);

    static void RefuseDamagedNewer(LatestRequest request, StoreContents store, RestorePoint? chosen)
    {
        var newer = store.Backups.LastOrDefault(one => one.Damage is not null
            && !(one.Id.StartedAt < chosen?.WrittenAt) && !(one.Id.StartedAt >= request.LostAt));
        if (newer is not null)
        {
            throw newer.Damage!;
        }
    }

    static TransferException NotFound(LatestRequest request, StoreContents store, List<RestorePoint> points)
    {
        var whose = request.Cluster is null ? "" : $" of {request.Cluster}";
        var where = request.Namespace is null ? "" : $" in namespace {request.Namespace}";
        var when = request.LostAt is { } loss ? $" from before the loss at {loss:yyyy-MM-dd HH:mm:ss} UTC" : "";
        var lack =
            $"{store.Location} has no backup{whose}{where}{when}{(request.AcceptsSeconds ? ", and no history" : "")}";
        var remedy = store.Backups is []
            ? ": check the prefix, and see slotwise backup list"
            : ", apart from any whose keys a restore has replaced: name an id that slotwise backup list shows";
        var history = request.AcceptsSeconds ? null : points.Where(point => point.IsSecond).MaxBy(point => point.At);
        var besides = history is null
            ? ""
            : $". Besides, the store has a history, {SkippedPoints.DescribeLastWrite(history)}: "
                + $"{request.SecondsRemedy}";
        return new TransferException(Failure.NoSuchBackup, lack + remedy + besides);
    }

    /// <summary>Throws if the chosen backup or time is after a loss of all keys, which is backed up as usual.</summary>
    void RefuseEmpty(List<RestorePoint> points)
    {
        if (Point.Mixed is { EndsEmpty: true }
            && points.FindLast(one => one is { IsSecond: true, Mixed: null } && one.Owner == Point.Owner)
                is { } complete
            && Point.Keys < complete.Keys)
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                $"the shards that were archived after {HistoryTime.Format(complete.At)} have lost all keys since: "
                + "name a time");
        }

        if (Point.Keys == 0 && Skipped.WithMoreKeys is { } larger)
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                Point.IsSecond
                    ? $"the newest time, {HistoryTime.Format(Point.At)}, has no keys ({larger}): name a time or an id"
                    : $"the latest backup is empty ({larger}): name an id");
        }
    }
}
