using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Releases;

[Trait("Suite", "Release")]
public sealed class RefusalTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    const string Clone = "git clone --quiet $ROOT . 2> /dev/null";

    [Theory]
    [InlineData("VERSION=", "VERSION= is no version")]
    [InlineData("VERSION=1.2", "VERSION=1.2 is no version")]
    [InlineData("VERSION=0.0.9", "is not above")]
    [InlineData("VERSION=v1.0.0", "exists already, as 127")]
    [InlineData("git tag v2.0.0 HEAD~;", "exists already, as a tag")]
    [InlineData("REGISTRY=https://$REGISTRY", "is no registry")]
    [InlineData("REGISTRY=$PRIVATE_REGISTRY REGISTRY_USER=owner REGISTRY_PASSWORD=wrong", "UNAUTHORIZED")]
    [InlineData("echo >> README.md;", "uncommitted changes ( M README.md)")]
    [InlineData("COSIGN_KEY=absent.key", "COSIGN_KEY=absent.key cannot be read")]
    [InlineData("COSIGN_KEY=env://ABSENT", "cannot be opened")]
    [InlineData("COSIGN_PASSWORD=wrong", "check the key and COSIGN_PASSWORD")]
    public Task Bad_input_is_one_line(string input, string words) =>
        AssertRefusedAsync($"{Clone}; VERSION=2.0.0; {input} build/release.sh", words);

    [Fact]
    public Task A_registry_that_takes_no_push_gets_no_version() => AssertRefusedAsync(
        $"""
        {Clone}; mkdir dist; cp -r $FILES dist
        REGISTRY=$PRIVATE_REGISTRY/other REGISTRY_USER=owner REGISTRY_PASSWORD=secret build/release/publish.sh
        """,
        "the version is not published");

    /// <summary>A file in the place of its folder makes the registry fail at the chart, after the image.</summary>
    [Fact]
    public async Task A_failure_half_way_publishes_no_version_and_the_next_attempt_does()
    {
        const string Folder = "$REHEARSAL/registry/docker/registry/v2/repositories/team/again";
        const string Publish = $"{Clone}; mkdir dist; cp -r $FILES dist; REGISTRY+=/again build/release/publish.sh";

        await AssertRefusedAsync($"mkdir {Folder}; touch {Folder}/charts; {Publish}", "refuses 127");
        await ShellAsync($"rm {Folder}/charts; {Publish}");

        Assert.Contains(Version, await ShellAsync("crane ls $REGISTRY/again/slotwise"));
    }

    async Task AssertRefusedAsync(string commands, string words)
    {
        const string Tags = "find $REHEARSAL/registry -path '*/tags/*/current/link' -not -path '*.sig/*' -ls | sort";
        var before = await ShellAsync(Tags);

        var result = await TryShellAsync(commands);

        Assert.Contains(words, Assert.Single(result.Errors.Trim().Split('\n')));
        Assert.Equal((1, before), (result.ExitCode, await ShellAsync(Tags)));
    }
}
