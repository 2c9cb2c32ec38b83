using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Releases;

[Trait("Suite", "Release")]
public sealed class ArtifactTests(KubernetesFixture kubernetes) : ReleaseTest(kubernetes)
{
    [Theory]
    [InlineData("true", true)]
    [InlineData("rm cosign.pub; cosign generate-key-pair", false)]
    [InlineData("echo >> install.yaml", false)]
    [InlineData("echo >> install.yaml; sha256sum install.yaml > SHA256SUMS", false)]
    public async Task The_commands_of_the_manual_verify_the_release_and_nothing_else(string change, bool isVerified)
    {
        var commands =
            Regex.Match(Repository.Read("docs/install.md"), "(?s)## Verify.*?```sh\n(.*?)```").Groups[1];

        var result = await TryShellAsync($"cp $FILES/* .; {change}; echo changed\n{commands}");

        Assert.StartsWith("changed", result.Output);
        Assert.True(isVerified == (result.ExitCode == 0), $"{result}");
    }

    [Theory]
    [InlineData("amd64", "x86_64")]
    [InlineData("arm64", "aarch64")]
    public async Task The_image_and_the_download_have_one_program_that_runs(string architecture, string processor)
    {
        var version = await ShellAsync($"""
            crane export --platform linux/{architecture} $REGISTRY/slotwise:$VERSION - | tar -x
            for archive in $FILES/slotwise-$VERSION-*-{architecture}.tar.gz; do
                tar -xzOf $archive slotwise | cmp - program/slotwise
            done
            grep -q $(sha256sum $FILES/*-krew-{architecture}.tar.gz | cut -c 1-64) $FILES/slotwise.yaml
            mkdir -p proc; cp /usr/bin/qemu-{processor}-static qemu
            unshare --mount sh -c 'mount -t proc proc proc; chroot . /qemu /program/slotwise --version'
            """);

        Assert.StartsWith(Version, version);
    }

    [Fact]
    public async Task The_tool_and_the_plugin_have_the_version_and_bring_the_definitions_of_the_chart()
    {
        var definitions = await ShellAsync("""
            dotnet tool install slotwise --version $VERSION --source $FILES --tool-path tool > /dev/null
            tar -xzf $FILES/slotwise-$VERSION-linux-$(dpkg --print-architecture).tar.gz
            tool/slotwise crd
            PATH=$PWD:$PATH kubectl slotwise crd
            helm show crds $FILES/slotwise-$VERSION.tgz
            cat $FILES/install.yaml
            """);

        // Four sources, with three CRDs each.
        Assert.Equal(
            Enumerable.Repeat(Version, 4 * 3),
            Regex.Matches(definitions, "slotwise.dev/version: (.*)").Select(match => match.Groups[1].Value));
    }

    [Fact]
    public async Task The_SBOM_lists_the_packages_of_the_program_and_none_of_the_tests()
    {
        var listed = await File.ReadAllTextAsync($"{Files}/slotwise-{Version}.spdx.json");
        var used = await ShellAsync("grep -hoP 'PackageReference Include=.\\K[^\"]*(?=. />)' $ROOT/src/*/*.csproj");

        Assert.All(used.Split('\n'), package => Assert.Contains($"pkg:nuget/{package}@", listed));
        Assert.DoesNotContain("xunit", listed);
    }

    [Fact]
    public async Task A_tag_of_the_user_takes_the_place_of_the_digest() => Assert.Contains(
        "/slotwise:own\"", await ShellAsync("helm template $FILES/slotwise-$VERSION.tgz --set image.tag=own"));
}
