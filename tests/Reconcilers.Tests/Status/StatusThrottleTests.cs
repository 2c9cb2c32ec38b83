using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Status;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Status;

public sealed class StatusThrottleTests
{
    static readonly NamespacedName Orders = new("default", "orders");

    readonly FakeTimeProvider _time = new();
    readonly StatusThrottle _pace;

    public StatusThrottleTests() => _pace = new StatusThrottle(_time);

    [Fact]
    public void Changed_words_wait_until_half_a_second_after_the_last_write()
    {
        var (before, after) = (Status("False", "two pods"), Status("False", "three pods"));
        Assert.Equal(TimeSpan.Zero, _pace.GetDelay(Orders, before, after));

        _pace.Record(Cluster("1", null), before);
        _time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.Equal(TimeSpan.FromSeconds(0.3), _pace.GetDelay(Orders, before, after));
        Assert.Equal(TimeSpan.Zero, _pace.GetDelay(Orders with { Name = "billing" }, before, after));

        _time.Advance(TimeSpan.FromSeconds(0.3));
        Assert.Equal(TimeSpan.Zero, _pace.GetDelay(Orders, before, after));
    }

    [Fact]
    public void A_condition_that_becomes_false_and_an_answer_to_a_new_spec_do_not_wait()
    {
        var before = Status("True", "all is well");
        _pace.Record(Cluster("1", null), before);

        Assert.Equal(TimeSpan.Zero, _pace.GetDelay(Orders, before, Status("False", "one pod is gone")));
        Assert.Equal(TimeSpan.Zero, _pace.GetDelay(Orders, before, before with { ObservedGeneration = 2 }));
        Assert.Equal(TimeSpan.Zero, _pace.GetDelay(Orders, live: null, before));
    }

    /// <summary>While a cache lags, every pass would report again that the cluster is no longer ready.</summary>
    [Fact]
    public void A_written_status_is_known_before_the_cache_shows_it()
    {
        var written = Status("False", "one pod is gone");
        _pace.Record(Cluster("1", Status("True", "all is well")), written);

        Assert.Same(written, _pace.Refresh(Cluster("1", Status("True", "all is well"))).Status);
        var newer = Cluster("2", Status("False", "two pods"));
        Assert.Same(newer, _pace.Refresh(newer));
    }

    static RedisCluster Cluster(string version, RedisClusterStatus? status) => new()
    {
        Metadata = new V1ObjectMeta
        {
            Name = Orders.Name,
            NamespaceProperty = Orders.Namespace,
            ResourceVersion = version,
        },
        Spec = new RedisClusterSpec { Shards = 3, Image = "redis:7.0" },
        Status = status,
    };

    static RedisClusterStatus Status(string ready, string words) => new()
    {
        ObservedGeneration = 1,
        Conditions = [new V1Condition { Type = "Ready", Status = ready, Reason = "Because", Message = words }],
    };
}
