using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;

[assembly: AssemblyFixture(typeof(Slotwise.EndToEnd.Clusters.KubernetesFixture))]

namespace Slotwise.EndToEnd.Clusters;

/// <summary>The Kubernetes of KUBECONFIG with our kind in it, and stock kubectl and the project's programs to work with it, as a user does.</summary>
public sealed class KubernetesFixture : IAsyncLifetime
{
    /// <summary>The program of the operator's image where that was made here: the native one.</summary>
    internal static readonly string Program = Environment.GetEnvironmentVariable("SLOTWISE_PROGRAM") ?? Path.Combine(AppContext.BaseDirectory, "slotwise");

    readonly List<RunningProgram> _programs = [];
    readonly Dictionary<string, string> _environment;
    HttpClient? _reader;
    string _context = "";

    public KubernetesFixture()
        : this(kubeconfig: null)
    {
    }

    /// <param name="kubeconfig">That of a second Kubernetes.</param>
    internal KubernetesFixture(string? kubeconfig)
    {
        // the tests kill, delete and cut off, so they take no cluster that nobody named
        Assert.False(string.IsNullOrEmpty(Environment.GetEnvironmentVariable("KUBECONFIG")), "KUBECONFIG is not set: it has to name the cluster to test on; build/on-cluster.sh starts one for a command");
        _environment = new() { ["HOME"] = Directory }; // kubectl keeps what it discovered there, by address
        _environment["KUBECONFIG"] = kubeconfig ?? Environment.GetEnvironmentVariable("KUBECONFIG")!;
        Configuration = KubernetesConfiguration.Load(kubeconfig, null, TimeProvider.System);
    }

    /// <summary>The administrator's.</summary>
    internal KubernetesConfiguration Configuration { get; }

    /// <summary>For files that are needed as long as the tests run.</summary>
    internal string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("slotwise-e2e-").FullName;

    public async ValueTask InitializeAsync()
    {
        _context = await KubectlAsync("config", "current-context");
        var credential = await Configuration.Credentials.GetAsync(TestContext.Current.CancellationToken);
        var handler = new SocketsHttpHandler();
        ServerConnection.Configure(handler, Configuration, credential);
        _reader = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(30) };
        if (credential.Authorization is { } authorization)
        {
            _reader.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", authorization);
        }

        await KubectlAsync("apply", "--server-side", "--force-conflicts", "-f", Path.Combine(Repository.Root, "charts/slotwise/crds"));
    }

    public ValueTask DisposeAsync()
    {
        _programs.ForEach(program => program.Dispose());
        _reader?.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    /// <summary>This machine's end of the link to the cluster. Connecting a UDP socket only looks the route up.</summary>
    internal IPAddress OwnAddress()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Connect(Configuration.Server.Host, Configuration.Server.Port);
        return ((IPEndPoint)socket.LocalEndPoint!).Address;
    }

    /// <summary>Runs kubectl; it must succeed.</summary>
    /// <returns>What it printed.</returns>
    public async Task<string> KubectlAsync(params IEnumerable<string> arguments)
    {
        var result = await TryKubectlAsync("", arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }

    /// <summary>Runs kubectl, however it ends.</summary>
    internal Task<CommandResult> TryKubectlAsync(string input, params IEnumerable<string> arguments) => Command.RunAsync("kubectl", arguments, input, _environment);

    /// <summary>Applies a manifest, which must be accepted.</summary>
    public async Task ApplyAsync(string manifest)
    {
        var result = await TryKubectlAsync(manifest, "apply", "-f", "-");
        Assert.True(result.ExitCode == 0, $"{result}\n{manifest}");
    }

    /// <summary>Reads an object or a list, of which nothing needs kubectl: it takes a fifth of a second of a processor each time, and waiting asks again and again.</summary>
    /// <param name="path">Below the server's address, such as <c>/api/v1/pods</c>.</param>
    public async Task<JsonObject> ReadAsync(string path)
    {
        var address = new Uri(Configuration.Server.AbsoluteUri.TrimEnd('/') + path);
        string answer;
        try
        {
            answer = await _reader!.GetStringAsync(address, TestContext.Current.CancellationToken);
        }
        catch (Exception error) when (error is HttpRequestException { StatusCode: null } or OperationCanceledException { InnerException: TimeoutException })
        {
            // Connections break when trouble with the API server begins, and when it ends.
            answer = await _reader!.GetStringAsync(address, TestContext.Current.CancellationToken);
        }

        return JsonNode.Parse(answer)!.AsObject();
    }

    /// <summary>Starts a command of the operator's program that runs until it is told to end; at the latest all tests' end does.</summary>
    internal RunningProgram StartSlotwise(params IEnumerable<string> arguments) => StartSlotwise(arguments, variables: []);

    /// <summary>The same with more environment variables, or with another build of the program.</summary>
    internal RunningProgram StartSlotwise(
        IEnumerable<string> arguments, Dictionary<string, string> variables, string? otherProgram = null)
    {
        var program = RunningProgram.Start(otherProgram ?? Program, _environment.Concat(variables).ToDictionary(), arguments);
        lock (_programs)
        {
            _programs.Add(program);
        }

        return program;
    }

    /// <summary>Runs another command of the operator's program.</summary>
    internal Task<CommandResult> SlotwiseAsync(params IEnumerable<string> arguments) =>
        Command.RunAsync(Program, arguments, "", _environment);

    /// <summary>Runs a command of slotwise that may take long.</summary>
    internal Task<CommandResult> SlotwiseAsync(TimeSpan bound, params IEnumerable<string> arguments) =>
        Command.RunAsync(Program, arguments, "", _environment, bound);

    /// <summary>Runs helm; it must succeed.</summary>
    internal async Task HelmAsync(params IEnumerable<string> arguments)
    {
        var result = await Command.RunAsync("helm", arguments, "", _environment);
        Assert.True(result.ExitCode == 0, result.ToString());
    }

    /// <summary>Skips the test on other clusters than ours, such as kind.</summary>
    /// <param name="need">What the test needs.</param>
    internal void SkipUnlessLocal(string need) => Assert.SkipUnless(
        _context.StartsWith("slotwise-", StringComparison.Ordinal),
        $"only a cluster that build/cluster.sh started has {need}");

    /// <summary>Ends the API server's faults, and waits for their proxy, whose end breaks open requests.</summary>
    internal async Task MendApiAsync()
    {
        await LocalkubeAsync("api", "mend");
        var proxyLock = $"/var/cache/slotwise/clusters/{_context.Trim()["slotwise-".Length..]}/api.lock";
        var result = await Command.RunAsync("flock", ["--wait", "80", proxyLock, "true"]);
        Assert.True(result.ExitCode == 0, $"the proxy before the API server did not end: {result}");
    }

    /// <summary>Makes trouble for a pod, a host or the API server; it must succeed. On a cluster whose hosts are elsewhere the test is skipped.</summary>
    /// <returns>What it printed.</returns>
    internal async Task<string> LocalkubeAsync(params IEnumerable<string> arguments)
    {
        SkipUnlessLocal("localkube");
        var result = await Command.RunAsync(Path.Combine(AppContext.BaseDirectory, "localkube"), arguments, "", _environment);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }
}
