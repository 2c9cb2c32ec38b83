using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.State;

/// <summary>The notes are on StatefulSets of running clusters, so every later release must read them.</summary>
public sealed class MemberAnnotationTests
{
    const string Id = "1111111111111111111111111111111111111111";
    const string Master = $"orders-0-0 uid-0 host-a {Id} master stood=3@2026-01-01T12:00:00.500Z";
    const string Replica = $"orders-0-1 uid-1 host-b {Id} in-sync ended restarts=2";

    static readonly MemberAnnotation MasterNote = new("orders-0-0", "uid-0", "host-a", NodeId.Parse(Id))
    {
        IsMaster = true,
        LastElection = (3, new DateTimeOffset(2026, 1, 1, 12, 0, 0, 500, TimeSpan.Zero)),
    };

    static readonly MemberAnnotation ReplicaNote = new("orders-0-1", "uid-1", "host-b", NodeId.Parse(Id))
    {
        IsInSync = true,
        HasExited = true,
        Restarts = 2,
    };

    [Fact]
    public void Notes_are_written_in_the_same_form_by_every_release() =>
        Assert.Equal($"{Master}, {Replica}", MemberAnnotation.Annotation.Codec.Write([MasterNote, ReplicaNote]));

    [Theory]
    [InlineData($"{Master}, {Replica}")]
    [InlineData($"{Master}, orders-0-2 uid-2, {Replica}")]
    [InlineData($"{Master} unknown, {Replica}")]
    public void Notes_are_read_and_parts_that_are_unknown_or_broken_are_left_out(string text) =>
        Assert.Equal([MasterNote, ReplicaNote], MemberAnnotation.ReadAll(Noted(text)));

    [Fact]
    public void A_StatefulSet_without_notes_has_none() => Assert.Empty(MemberAnnotation.ReadAll(Noted("")));

    static V1StatefulSet Noted(string text) => new()
    {
        Metadata = new V1ObjectMeta
        {
            Annotations = new SortedDictionary<string, string>(StringComparer.Ordinal)
            {
                [MemberAnnotation.Annotation.Name] = text,
            },
        },
    };
}
