using Slotwise.EndToEnd.Scaling;

namespace Slotwise.EndToEnd.Clients;

/// <summary>What docs/clients.md promises. <c>make suite NAME=clients</c> runs it, and leaves the figures in dist/clients.md.</summary>
[Collection(OneAtATime.Name)]
[Trait("Suite", "Clients")]
public sealed class ClientEventTests(ClientRun run) : IClassFixture<ClientRun>
{
    public static MatrixTheoryData<string, string, string> Cases =>
        new(ClientLibrary.All.Select(library => library.Name), ClientRun.Sides, ClientRun.Events.Select(happening => happening.Name));

    [Theory(Explicit = true)]
    [MemberData(nameof(Cases))]
    public async Task An_application_notices_nothing(string library, string side, string happened)
    {
        Assert.SkipWhen(ClientLibrary.Named(library).IsMissing, "build/clients.sh could not get Jedis from Maven Central; give it JEDIS_CLASSPATH");

        var experience = await run.ExperienceAsync(library, side, happened);

        // Replication is asynchronous: a master that is killed may take one write with it, which has up to two keys.
        var isExcused = happened == ClientRun.Failover && experience.LostWrites is 1 or 2;
        string[] faults =
        [
            .. experience.Errors.Take(5),
            .. experience.Lacks,
            .. isExcused ? [] : experience.WrongAnswers.Take(5),
            .. isExcused || experience.LostWrites == 0 ? [] : (string[])[$"{experience.LostWrites} acknowledged keys are lost"],
        ];
        Assert.True(faults.Length == 0, string.Join('\n', faults));
    }
}
