using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.Restores.Choosing;

/// <summary>The source chosen for a restore: a backup, an archived second, or plain files.</summary>
public sealed record ChosenSource
{
    public static ChosenSource Files { get; } = new();

    public Manifest? Backup { get; private init; }

    public HistoryMoment? Moment { get; private init; }

    public SkippedPoints Skipped { get; private init; } = SkippedPoints.None;

    /// <summary>The time and owner of the chosen backup or archived second; null for plain RDB or AOF files.</summary>
    internal RestorePoint? Point { get; private init; }

    internal static ChosenSource Of(Manifest backup) => new() { Backup = backup, Point = RestorePoint.Of(backup) };

    internal static ChosenSource Of(HistoryMoment moment) => new() { Moment = moment, Point = RestorePoint.Of(moment) };

    internal ChosenSource With(RestoreChoice choice) =>
        this with { Point = choice.Point, Skipped = choice.Skipped };

    /// <summary>Returns the data's last write time, or null if its cluster had another name or namespace.</summary>
    internal DateTimeOffset? FindWrittenAt(string ns, string name) =>
        Point is { } point && point.Namespace == ns && point.Owner.Name == name ? point.WrittenAt : null;
}
