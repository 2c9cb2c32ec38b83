using FsCheck;
using FsCheck.Fluent;
using Slotwise.Reconcilers.Masters;

namespace Slotwise.Reconcilers.Tests.Masters;

/// <summary>A case lists the hosts of each shard: first that of the master, then those of its replicas.</summary>
public sealed class MasterSpreadTests
{
    static readonly Config Often = Config.QuickThrowOnFailure.WithMaxTest(500).WithReplay(1, 1);

    /// <summary>Clusters of up to 9 shards with up to 2 replicas on up to 5 hosts in up to 3 zones.</summary>
    static Arbitrary<List<ShardLocations>> Cases { get; } = (
        from hosts in Gen.Choose(1, 5)
        from zones in Gen.Choose(1, 3)
        from shards in (
            from replicas in Gen.Choose(0, 2)
            from places in Gen.Choose(0, hosts - 1).ArrayOf(replicas + 1)
            select Shard(places.Select(host => new PodLocation($"host-{host}", $"zone-{host % zones}"))))
            .NonEmptyListOf()
        select shards.Take(9).ToList()).ToArbitrary();

    [Theory]
    [InlineData("A B, B C, C A", null)] // as it should be
    [InlineData("B A, B C, C A", "0 to A")] // two on B after a failover: back to the free host
    [InlineData("B A, C B, B C", "0 to A")] // both on B can move to a free host: the first does
    [InlineData("A B, A C, A B C", "0 to B")] // all on one host
    [InlineData("A, A, A", null)] // there are no replicas
    [InlineData("A A, A A", null)] // a handover on the same host changes nothing
    [InlineData("A B, A B, B A", null)] // three masters on two hosts: 2 and 1 is best
    [InlineData("A B, A B, A B, A B", "0 to B")] // half of them should move
    [InlineData("A B, A B, B A, B A", null)] // 2 and 2
    [InlineData("A B, A B, B C", "0 to B")] // no single handover helps: next, the master on B moves to C
    [InlineData("A B, B C, B C", "1 to C")]
    public void The_next_handover(string shards, string? expected)
    {
        var places = shards.Split(", ")
            .Select(shard => Shard(shard.Split(' ').Select(host => new PodLocation(host, null))))
            .ToList();

        var move = MasterSpread.Choose(places);

        Assert.Equal(expected, move is { } chosen ? $"{chosen.Shard} to {HostOf(chosen)}" : null);

        string? HostOf(SpreadMove move) => places[move.Shard].Candidates[move.Candidate].Node;
    }

    [Fact]
    public void Zones_count_beside_hosts()
    {
        // the masters are on different hosts of the same zone
        List<ShardLocations> places = [Shard([new("a", "1"), new("c", "2")]), Shard([new("b", "1"), new("a", "1")])];

        Assert.Equal(1, Score(places));
        Assert.Equal(new SpreadMove(0, 0), MasterSpread.Choose(places));
    }

    [Fact]
    public void Handovers_end_never_raise_the_score_and_are_deterministic() => Check(shards =>
    {
        var score = Score(shards);
        var neutral = false;
        for (var moves = 0; MasterSpread.Choose(shards) is { } move; moves++)
        {
            Assert.Equal(move, MasterSpread.Choose(shards));
            Assert.InRange(moves, 0, 2 * 100);
            Apply(shards, move);
            var after = Score(shards);

            // a handover that only makes room is followed by one that lowers the score
            Assert.True(after < score || (after == score && !neutral), $"{score} became {after}");
            neutral = after == score;
            score = after;
        }

        Assert.False(neutral, "the last handover only made room");
    });

    [Fact]
    public void No_single_handover_is_left_that_would_help() => Check(shards =>
    {
        while (MasterSpread.Choose(shards) is { } move)
        {
            Apply(shards, move);
        }

        var score = Score(shards);
        for (var shard = 0; shard < shards.Count; shard++)
        {
            for (var candidate = 0; candidate < shards[shard].Candidates.Count; candidate++)
            {
                var other = shards.ToList();
                Apply(other, new SpreadMove(shard, candidate));
                var place = shards[shard].Candidates[candidate];
                Assert.True(Score(other) >= score, $"moving the master of shard {shard} to {place} would help");
            }
        }
    });

    /// <summary>Pairs of masters that share a host, and pairs that share a zone.</summary>
    static int Score(List<ShardLocations> shards) =>
        PairsAtOnePlace(shards.Select(shard => shard.Master.Node)) + PairsAtOnePlace(shards.Select(shard => shard.Master.Zone));

    static int PairsAtOnePlace(IEnumerable<string?> places) =>
        places.OfType<string>().CountBy(place => place).Sum(place => place.Value * (place.Value - 1) / 2);

    static void Apply(List<ShardLocations> shards, SpreadMove move)
    {
        var shard = shards[move.Shard];
        var candidates = shard.Candidates.ToList();
        var master = candidates[move.Candidate];
        candidates[move.Candidate] = shard.Master;
        shards[move.Shard] = new ShardLocations(master, candidates);
    }

    static ShardLocations Shard(IEnumerable<PodLocation> places) => new(places.First(), [.. places.Skip(1)]);

    static void Check(Action<List<ShardLocations>> property) =>
        Prop.ForAll(Cases, shards => property([.. shards])).Check(Often);
}
