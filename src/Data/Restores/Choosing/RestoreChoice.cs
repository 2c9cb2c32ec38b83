namespace Slotwise.Data.Restores.Choosing;

/// <summary>Resolves <c>latest</c> for all commands and resources, and records what it skipped.</summary>
sealed record RestoreChoice(RestorePoint Point, PassedOver PassedOver)
{
    /// <summary>The precision of the time of a loss, which is derived from a server's uptime in seconds.</summary>
    public static readonly TimeSpan LossKnownWithin = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Chooses the point with the newest client write that no restore has undone, without any I/O. It throws rather
    /// than choose older data because newer data is damaged, a rival cluster's data, or an empty point after a full
    /// one.
    /// </summary>
    public static RestoreChoice Choose(LatestRequest request, StoreContents contents)
    {
        var store = FindMeant(request, contents);
        var takesSeconds = request.TakesSeconds && store.Histories.Count > 0;
        if (request.TakesSeconds && store.HistoryDamage is { } damage)
        {
            var known = store.Histories.Max(history => history.Outline.ArchivedUntil) is { } end
                ? $". The newest time that is known is {HistoryTime.Format(end)}"
                : "";
            throw new TransferException(damage.Reason, damage.Message + known, damage);
        }

        if (takesSeconds)
        {
            Namesakes.RefuseSeveralNames(store);
        }
        else
        {
            Namesakes.RefuseRivalBackups(store);
            store = store.Manifests.LastOrDefault() is { } one ? Only(store, one.Cluster, one.Namespace) : store;
        }

        var timeline = new Timeline(store, request.Choice);
        var points = ListPoints(request, timeline);
        var chosen = points.Where(point => (takesSeconds || !point.IsSecond) && !timeline.IsUndone(point.At))
            .OrderByDescending(point => point.MeanWrittenAt)
            .ThenBy(point => point.IsPartialCopy)
            .ThenByDescending(point => point.At)
            .ThenByDescending(point => point.IsSecond)
            .FirstOrDefault();
        RefuseDamagedNewer(request, store, chosen);
        if (chosen is null)
        {
            throw DescribeLack(request, store, points);
        }

        // The last complete second and the mixed moment after it count as one candidate.
        chosen = points.Find(one => one.Mixed is not null && chosen.IsSecond && one.Owner == chosen.Owner
            && !timeline.IsUndone(one.At)) ?? chosen;
        if (chosen.IsSecond)
        {
            Namesakes.RefuseRivalHistories(store);
        }
        else
        {
            Namesakes.RefuseRivalBackups(store);
        }

        var choice = new RestoreChoice(chosen, PassedOver.Of(chosen, points, timeline, store));
        if (!request.AcceptsEmpty)
        {
            choice.RefuseEmpty(points);
        }

        return choice;
    }

    /// <summary>
    /// Lists the alternatives to a point that is already fixed: named by the user, used by an interrupted restore, or
    /// chosen before its key count was known.
    /// </summary>
    public static RestoreChoice Review(RestorePoint point, LatestRequest request, StoreContents contents)
    {
        var store = Only(FindMeant(request, contents), point.Owner.Name, point.Namespace);
        var timeline = new Timeline(store, request.Choice);
        point = timeline.WithOrigin(point);
        return new(point, PassedOver.Of(point, ListPoints(request, timeline), timeline, store));
    }

    static StoreContents Only(StoreContents store, string name, string ns) =>
        store.Only(owner => owner.Name == name, ns);

    static StoreContents FindMeant(LatestRequest request, StoreContents contents)
    {
        var store = contents.Only(request.Means, request.Namespace);
        if (request.LostAt is not null)
        {
            store = store with { Histories = [.. store.Histories.Where(history => history.Owner == request.Owner)] };
        }

        return request is { TakesSeconds: true, Owner: { } own } ? Namesakes.WithoutRivalsOf(own, store) : store;
    }

    static List<RestorePoint> ListPoints(LatestRequest request, Timeline timeline) => timeline.ListPoints(
        backupsBefore: request.LostAt ?? DateTimeOffset.MaxValue,
        secondsUntil: request.LostAt - LossKnownWithin ?? DateTimeOffset.MaxValue);

    static void RefuseDamagedNewer(LatestRequest request, StoreContents store, RestorePoint? chosen)
    {
        var newer = store.Backups.LastOrDefault(one => one.Damage is not null
            && !(one.Id.StartedAt < chosen?.WrittenAt) && !(one.Id.StartedAt >= request.LostAt));
        if (newer is not null)
        {
            throw newer.Damage!;
        }
    }

    static TransferException DescribeLack(LatestRequest request, StoreContents store, List<RestorePoint> points)
    {
        var whose = request.Cluster is null ? "" : $" of {request.Cluster}";
        var where = request.Namespace is null ? "" : $" in namespace {request.Namespace}";
        var when = request.LostAt is { } loss ? $" from before the loss at {loss:yyyy-MM-dd HH:mm:ss} UTC" : "";
        var lack = $"{store.Place} has no backup{whose}{where}{when}{(request.TakesSeconds ? ", and no history" : "")}";
        var remedy = store.Backups is []
            ? ": check the prefix, and see slotwise backup list"
            : ", apart from any whose keys a restore has replaced: name an id that slotwise backup list shows";
        var history = request.TakesSeconds ? null : points.Where(point => point.IsSecond).MaxBy(point => point.At);
        var besides = history is null
            ? ""
            : $". Besides, the store has a history, {PassedOver.DescribeEnd(history)}: {request.SecondsRemedy}";
        return new TransferException(Failure.NoSuchBackup, lack + remedy + besides);
    }

    /// <summary>Rejects an emptied point, as backups and archiving continue after a cluster loses all keys.</summary>
    void RefuseEmpty(List<RestorePoint> points)
    {
        if (Point.Mixed is { EndsEmpty: true }
            && points.FindLast(one => one is { IsSecond: true, Mixed: null } && one.Owner == Point.Owner) is { } whole
            && Point.Keys < whole.Keys)
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                $"the shards that were archived after {HistoryTime.Format(whole.At)} have lost all keys since: "
                + "name a time");
        }

        if (Point.Keys == 0 && PassedOver.Fuller is { } fuller)
        {
            throw new TransferException(
                Failure.NoSuchBackup,
                Point.IsSecond
                    ? $"the newest time, {HistoryTime.Format(Point.At)}, has no keys ({fuller}): name a time or an id"
                    : $"the latest backup is empty ({fuller}): name an id");
        }
    }
}
