using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Testing;

namespace Slotwise.Reconcilers.Tests.Steps;

/// <summary>While a refused step waits for the user, other events can cause a pass every second.</summary>
public sealed class RefusedStepsTests
{
    static readonly Ask Move = new("move 2 slots", AsksServer: true);

    readonly FakeTimeProvider _time = new();
    readonly RefusedSteps _refusals;

    public RefusedStepsTests() => _refusals = new RefusedSteps(_time);

    [Fact]
    public void A_server_that_refused_is_asked_again_after_a_minute_and_its_refusal_is_announced_once()
    {
        Assert.Equal(["two values"], Pass(Move, "two values"));
        for (var second = 0; second < 59; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.Empty(Pass(Move, "not asked"));
        }

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(Pass(Move, "two values"));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(["no memory"], Pass(Move, "no memory"));
    }

    [Fact]
    public void A_changed_spec_or_annotation_causes_another_try_at_once()
    {
        Pass(Move, "unknown directive", generation: 1);

        Assert.Equal(["no memory"], Pass(Move, "no memory", generation: 2));
        Assert.Equal(["no directory"], Pass(Move, "no directory", generation: 2, annotation: "try again"));
    }

    [Fact]
    public void The_API_server_is_asked_in_every_pass_and_its_refusal_is_announced_once()
    {
        var apply = new Ask("apply Service orders", AsksServer: false);

        Assert.Equal(["has no owner"], Pass(apply, "has no owner"));
        Assert.Empty(Pass(apply, "has no owner"));
        Assert.Empty(_refusals.StillRefused(Cluster(1), [apply]));
    }

    /// <summary>
    /// Permissions and policies change without notice, and a failover may wait for the note that was refused.
    /// </summary>
    [Fact]
    public void A_step_on_a_server_that_the_API_server_refused_is_tried_in_every_pass()
    {
        var promote = new Ask("promote orders-0-1", AsksServer: true);
        _refusals.Remember(
            Cluster(1), [], [(promote, StepOutcome.Refused("forbidden") with { RetriesEveryReconcile = true })]);

        Assert.Empty(_refusals.StillRefused(Cluster(1), [promote]));
    }

    [Fact]
    public void A_refusal_is_forgotten_when_the_step_was_not_wanted_meanwhile()
    {
        Pass(Move, "two values");
        Pass(new Ask("something else", AsksServer: true), "no");

        Assert.Empty(_refusals.StillRefused(Cluster(1), [Move]));
    }

    /// <summary>
    /// One pass in which a step is wanted, and refused if it is tried. Returns the refusals to announce.
    /// </summary>
    IEnumerable<string> Pass(Ask step, string refusal, long generation = 1, string annotation = "")
    {
        var standing = _refusals.StillRefused(Cluster(generation, annotation), [step]);
        List<(IStep Step, StepOutcome Outcome)> outcomes =
            standing.Count > 0 ? [] : [(step, StepOutcome.Refused(refusal))];
        return _refusals.Remember(Cluster(generation, annotation), standing, outcomes).Select(outcome => outcome.Message);
    }

    static RedisCluster Cluster(long generation, string annotation = "") => new()
    {
        Metadata = new V1ObjectMeta
        {
            Name = "orders",
            NamespaceProperty = "default",
            Generation = generation,
            Annotations = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["note"] = annotation },
        },
        Spec = new RedisClusterSpec { Shards = 3, Image = "redis:7.0" },
    };

    sealed record Ask(string Description, bool AsksServer) : IRepair
    {
        public StepLabel Label => new("test");

        public IReadOnlyList<ServerReference> Servers => AsksServer ? [null!] : [];

        public int Stage => Stages.Redis;

        public Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
