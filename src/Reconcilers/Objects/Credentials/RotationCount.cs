namespace Slotwise.Reconcilers.Objects;

/// <summary>The number of password rotations of one of the operator's ACL users, as stored in the Secret.</summary>
public sealed record RotationCount(string User, int Count)
{
    public string Line => $"{User} {Count}";

    public static RotationCount? Parse(string line) =>
        line.Split(' ') is [var user, .., var digits] && Codecs.Count.Parse(digits) is { } count
            ? new(user, count)
            : null;
}
