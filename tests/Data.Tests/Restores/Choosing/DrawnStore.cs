using System.Collections.Immutable;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Choosing;

/// <summary>
/// The store of a cluster that is written to, backed up, archived, undone, lost and made again. It also knows which
/// writes each backup and second really has, and which of them the user has given up.
/// </summary>
sealed class DrawnStore(Random random)
{
    const string Run = "12345678";

    readonly List<ListedBackup> _backups = [];
    readonly List<ClusterHistory> _histories = [];
    readonly List<long> _allWrites = [];
    long _now = 1_800_000_000;
    BackupOwner _owner = null!;
    DataOrigin? _origin;
    Keyspace _keys = Keyspace.Empty;
    bool _isArchived;

    public List<StoredKeys> Stored { get; } = [];

    public ImmutableHashSet<long> GivenUp => _keys.GivenUp;

    public StoreContents Contents => new("store", [.. _backups], [.. _histories]);

    string Digest => $"{_owner.CreatedAt} {_keys.Version}";

    public void Live(int steps)
    {
        Create(source: null, wasNamed: false);
        for (var step = 0; step < steps; step++)
        {
            _now += 10;
            Action act = random.Next(12) switch
            {
                0 or 1 => Undo,
                2 => () => Create(source: null, wasNamed: false),
                3 => () => Create(DrawStored(), wasNamed: true),
                4 or 5 or 6 => () => Create(FindLatest(), wasNamed: false),
                _ => Write,
            };
            act();
        }
    }

    public StoredKeys Find(RestorePoint point) =>
        Stored.Single(one => (one.Owner, one.At, one.IsSecond) == (point.Owner, point.At, point.IsSecond));

    StoredKeys? DrawStored() => Stored is [] ? null : Stored[random.Next(Stored.Count)];

    StoredKeys? FindLatest()
    {
        StoredKeys? found = null;
        TransferException.Catch(() =>
            found = Find(RestoreChoice.Choose(new() { AcceptsSeconds = random.Next(2) == 0 }, Contents).Point));
        return found;
    }

    void Write()
    {
        _allWrites.Add(_now);
        _keys = _keys with
        {
            Writes = _keys.Writes.Add(_now),
            Count = random.Next(8) == 0 ? 1 : _keys.Count + random.Next(1, 100),
            Version = _keys.Version + 1,
        };
        Store(hasBackup: random.Next(3) == 0);
    }

    void Undo()
    {
        if (DrawStored() is { } source)
        {
            Write();
            _now += 10;
            BackUp(restoresTo: source.Keys.WrittenAt);
            Archive();
            _keys = GoBackTo(source.Keys) with { Version = _keys.Version + 1 };
        }
    }

    /// <summary>A new cluster stores something before it is lost, or nobody could know of it.</summary>
    void Create(StoredKeys? source, bool wasNamed)
    {
        _owner = BackupOwner.Of("orders", $"{_now}", HistoryTime.Of(_now));
        _isArchived = random.Next(3) > 0;
        _keys = source is null ? Keyspace.Empty with { GivenUp = GivenUp }
            : wasNamed ? GoBackTo(source.Keys)
            : source.Keys with { GivenUp = GivenUp };
        _origin = source is null ? null : new DataOrigin("source", source.Keys.WrittenAt, wasNamed, Digest);
        _now += 10;
        if (source is null)
        {
            Write();
            _now += 10;
            _allWrites.Add(_now);
            _keys = _keys with { Writes = _keys.Writes.Add(_now) };
        }

        Store(hasBackup: !_isArchived || random.Next(2) == 0);
    }

    Keyspace GoBackTo(Keyspace source) => source with
    {
        GivenUp = source.GivenUp.Union(_allWrites.Where(time => HistoryTime.Of(time) > source.WrittenAt)),
    };

    void Store(bool hasBackup)
    {
        Archive();
        if (hasBackup)
        {
            BackUp(restoresTo: null);
        }
    }

    void BackUp(DateTimeOffset? restoresTo)
    {
        // Some backups are made by restores that are cancelled before they change a key.
        var isOfRestore = restoresTo is not null || random.Next(4) == 0;
        var id = new BackupId(_owner, HistoryTime.Of(_now), IsPinned: isOfRestore);
        var manifest = new Manifest
        {
            Format = 1,
            Id = $"{id}",
            Namespace = "shop",
            Cluster = _owner.Name,
            TakenAt = id.StartedAt,
            Consistent = true,
            Shards = [new("", "", "", "", 0, 0, "", _keys.Count)],
            BeforeRestore = isOfRestore ? "undo" : null,
            RestoresTo = restoresTo,
            RestoredFrom = _origin,
            Writes = Digest,
        };
        _backups.Add(new ListedBackup(id, manifest, Damage: null));
        Stored.Add(new StoredKeys(_owner, id.StartedAt, IsSecond: false, _keys));
    }

    void Archive()
    {
        if (!_isArchived)
        {
            return;
        }

        var now = HistoryTime.Of(_now);
        var from = _histories.Find(one => one.Owner == _owner)?.Outline.Ranges[0].From ?? now;
        var outline = HistorySummary.Empty with { Ranges = [new(from, now)], ArchivedUntil = now };
        _histories.RemoveAll(one => one.Owner == _owner);
        _histories.Add(new ClusterHistory(HistoryNames.IdOf(_owner), "shop", _owner, Encrypted: false, outline)
        {
            NewestId = HistoryNames.OfMoment(_owner, _now, Run),
            NewestKeys = _keys.Count,
            NewestWrites = Digest,
            RestoredFrom = _origin,
        });
        Stored.Add(new StoredKeys(_owner, now, IsSecond: true, _keys));
    }
}

/// <param name="Writes">The times of the writes that the keys have had.</param>
/// <param name="GivenUp">The times of the writes that the user has undone.</param>
/// <param name="Version">Rises with every command that changes keys.</param>
sealed record Keyspace(ImmutableHashSet<long> Writes, ImmutableHashSet<long> GivenUp, long Count, int Version)
{
    public static Keyspace Empty { get; } = new([], [], 0, 0);

    public DateTimeOffset WrittenAt => HistoryTime.Of(Writes.Max());
}

sealed record StoredKeys(BackupOwner Owner, DateTimeOffset At, bool IsSecond, Keyspace Keys);
