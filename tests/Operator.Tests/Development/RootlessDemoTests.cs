namespace Slotwise.Operator.Tests.Development;

/// <summary>The way to the demo for an ordinary user. Docker and kind are stand-ins whose state is files.</summary>
[Trait("Needs", "Linux")]
public sealed class RootlessDemoTests
{
    const string Docker = """
        case $1 in
            info) [ -z "${NO_DOCKER:-}" ] && echo "${CGROUP:-2}" ;;
            build) [ -e "$5/program/slotwise.dll" ] && cp "$5/Dockerfile" dist/built ;;
            save) cp dist/built "$3" ;;
        esac
        """;

    const string Kind = """
        case $1 in
            get) ls clusters ;;
            create) mkdir -p "clusters/$4" && echo "$*" > dist/created && echo "kind-$4" > "$KUBECONFIG" ;;
            load) cp "$3" "clusters/$5/image" ;;
            delete) rm -r "clusters/$4" ;;
        esac
        """;

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task Kind_gets_the_image_and_goes_however_the_tour_ends(int exitCode)
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync(
            $"build/on-cluster.sh --demo sh -c 'cat clusters/slotwise-demo/image; exit {exitCode}'");

        Assert.True(result.ExitCode == exitCode, result.ToString());
        Assert.Contains("""ENTRYPOINT ["dotnet", "/program/slotwise.dll"]""", result.Output);
        Assert.Empty(Directory.GetDirectories($"{checkout.Root}/clusters"));
    }

    [Fact]
    public async Task The_cluster_of_another_demo_is_left_alone()
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync("mkdir -p clusters/slotwise-demo && build/on-cluster.sh --demo true");

        Assert.Contains("kind delete cluster --name slotwise-demo", result.Errors);
        Assert.Single(Directory.GetDirectories($"{checkout.Root}/clusters"));
    }

    [Fact]
    public async Task Without_Docker_the_first_line_names_what_can_work()
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync("NO_DOCKER=1 build/on-cluster.sh --demo true");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Matches("^error: the demo cannot run here.*Docker.*root.*KUBECONFIG.*make unit.*\n$", result.Errors);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Kind_gets_a_Kubernetes_that_starts_with_the_cgroups_of_Docker(int version, bool isOlder)
    {
        using var checkout = await CreateAsync();

        await checkout.RunAsync($"CGROUP={version} build/on-cluster.sh --demo true");

        Assert.Equal(isOlder, checkout.Read("dist/created").Contains("--image kindest/node:v1.32"));
    }

    [Theory]
    [InlineData("Darwin x86_64", "helm", "kubernetes-helm==4")]
    [InlineData("Darwin x86_64", "kubectl", "brew install kubernetes-cli")]
    [InlineData("Linux aarch64", "kubectl", "kubernetes-client==1.36")]
    [InlineData("Darwin arm64", "kubectl", "kubernetes-client==1.34")]
    public async Task Only_the_missing_client_is_installed_and_only_where_it_is_packaged(
        string machine, string missing, string expected)
    {
        using var checkout = await CreateAsync();
        await checkout.WriteAsync("bin/uname", $"echo {machine}");
        await checkout.WriteAsync("bin/micromamba", """mkdir -p "$6" && echo "${@: -1}" >> installed""");
        await checkout.WriteAsync($"bin/{missing}", "");

        var result = await checkout.RunAsync($$"""
            . build/packages.sh
            . build/cluster/programs.sh
            have() { [ "$1" != {{missing}} ]; }
            find_clients 2>&1 | grep -v ^Installing
            cat installed
            """);

        Assert.Contains(expected, Assert.Single(result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
    }

    [Fact]
    public async Task A_checkout_with_the_settings_of_Git_for_Windows_has_scripts_that_run()
    {
        using var checkout = await ScratchCheckout.CreateAsync();

        await checkout.RunAsync("""
            cp "$SOURCE/.gitattributes" . && git add --all
            git -c core.autocrlf=true checkout-index --all --prefix=dist/
            """);

        Assert.DoesNotContain('\r', checkout.Read("dist/build/program.sh"));
    }

    [Fact]
    public async Task A_silent_step_is_narrated_and_keeps_its_exit_code()
    {
        using var checkout = await ScratchCheckout.CreateAsync();

        var result = await checkout.RunAsync("""
            . build/progress.sh
            PULSE=1 narrate working sh -c 'until [ -s said ]; do sleep 0.1; done; exit 7' 2> said
            """);

        Assert.Equal(7, result.ExitCode);
        Assert.StartsWith("    still working (", checkout.Read("said"));
    }

    static async Task<ScratchCheckout> CreateAsync()
    {
        var checkout = await ScratchCheckout.CreateAsync();
        await checkout.WriteAsync("bin/id", "echo 1000");
        await checkout.WriteAsync("bin/docker", Docker);
        await checkout.WriteAsync("bin/kind", Kind);
        await checkout.WriteAsync("bin/helm", "");
        await checkout.WriteAsync("bin/kubectl", """[ "$1" = config ] && cat "$KUBECONFIG" || echo '"minor": "34"'""");
        await checkout.WriteAsync("bin/dotnet", "install -D /dev/null src/Operator/bin/Release/net11.0/slotwise.dll");
        return checkout;
    }
}
