using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Status;

/// <summary>Which changes of a status become events.</summary>
public sealed class StatusReportTests
{
    [Fact]
    public void A_cluster_that_becomes_ready_is_an_event()
    {
        Assert.Equal(["Normal Ready"], Transitions(null, Ready("True")));
        Assert.Equal(["Normal Ready"], Transitions(Ready("False"), Ready("True")));
        Assert.Empty(Transitions(Ready("True"), Ready("True")));
    }

    [Fact]
    public void A_cluster_that_is_no_longer_ready_is_a_warning_unless_it_is_changed_on_purpose()
    {
        Assert.Equal(["Warning NotReady"], Transitions(Ready("True"), Ready("False")));
        Assert.Empty(Transitions(null, Ready("False")));
        var scaling = Ready("False") with { Operation = new RedisClusterOperation { Kind = "ScalingOut" } };
        Assert.Empty(Transitions(Ready("True"), scaling));
    }

    [Fact]
    public void Each_new_reason_to_be_stalled_is_a_warning()
    {
        Assert.Equal(["Warning InvalidSpec"], Transitions(null, Stalled("port is owned")));
        Assert.Equal(["Warning InvalidSpec"], Transitions(Stalled("port is owned"), Stalled("dir is owned")));
        Assert.Empty(Transitions(Stalled("port is owned"), Stalled("port is owned")));
    }

    [Theory]
    [InlineData("every write has arrived; old is still open: keep writers away from it", "Normal")]
    [InlineData("every write has arrived, and old refuses writes; left to do at that time: add users", "Warning")]
    [InlineData("the source still took writes, so those after 12:00:00 UTC may be lost", "Warning")]
    public void The_stored_result_decides_whether_a_promotion_is_a_warning(string result, string type) =>
        Assert.Equal(
            [$"{type} SwitchedOver"],
            Transitions(Following("SwitchingOver"), Following("Promoted"), new() { Result = result }));

    [Fact]
    public void A_source_that_was_found_open_is_a_warning_once()
    {
        var record = new WriteRecord { WritableSourceWarning = "old had restarted" };
        var told = Following("Promoted", "other words");
        Assert.Equal(["Warning SourceWasOpen"], Transitions(Following("Promoted"), told, record));
        Assert.Empty(Transitions(told, told, record));
        Assert.Empty(Transitions(told, Following("NotFollowing"), record));
        Assert.Empty(Transitions(Following("Promoted"), told, new()));
    }

    [Fact]
    public void The_end_of_a_guard_that_release_3_began_is_a_warning()
    {
        const string Closed = "every write has arrived, and old refuses writes";
        const string Guarded = $"{Closed}; while spec.follow stands, its servers are closed again when they restart";
        Assert.Equal(
            ["Warning SourceUnguarded"],
            Transitions(Following("Promoted"), Ready("False"), new() { Result = Guarded }));
        Assert.Empty(Transitions(Following("Promoted"), Ready("False"), new() { Result = Closed }));
        Assert.Empty(Transitions(Following("Copying"), Ready("False"), new() { Result = Guarded }));
    }

    static IEnumerable<string> Transitions(
        RedisClusterStatus? before, RedisClusterStatus after, WriteRecord? record = null)
    {
        var clients = ClientUsers.Unrestricted with { Writes = record };
        var view = Given.Cluster(1).Observed(seen => seen with
        {
            Objects = seen.Objects with { Secrets = [Credentials.BuildSecret(seen.Cluster, "a", "b", clients)] },
        }).Build();
        return StatusReport.Transitions(view, before, after).Select(change => $"{change.Type} {change.Reason}");
    }

    static RedisClusterStatus Following(string reason, string message = "any words") =>
        With(new V1Condition { Type = "Following", Status = "False", Reason = reason, Message = message });

    static RedisClusterStatus Ready(string status) => With(new V1Condition { Type = "Ready", Status = status });

    static RedisClusterStatus Stalled(string message) =>
        With(new V1Condition { Type = "Stalled", Status = "True", Reason = "InvalidSpec", Message = message });

    static RedisClusterStatus With(V1Condition condition) => new() { Conditions = [condition] };
}
