using System.Diagnostics;
using Slotwise.Data.Replays;
using Slotwise.Data.Streams;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Backups;

/// <summary>Replays append-only files in a pod with the cluster's image. The pod is created on first use.</summary>
sealed class ReplayPod(KubernetesApi api, RedisCluster cluster) : IReplayHost, IAsyncDisposable
{
    const string Folder = $"{JobObjects.LoaderDirectory}/{SidecarHost.FolderName}";

    /// <summary>
    /// A script that prints the replay server's exit code if it exits within 5 s. It is run repeatedly, because a proxy
    /// could close one long exec connection as idle.
    /// </summary>
    const string AwaitExit =
        $"for i in 1 2 3 4 5 6 7 8 9 10; do cat {SidecarHost.ExitCode} 2> /dev/null && break; sleep 0.5; done";

    static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5);

    readonly NamespacedName _key = new(
        cluster.Metadata.NamespaceProperty!,
        $"{cluster.Metadata.Name}-replay-{Random.Shared.GetHexString(5, lowercase: true)}");

    bool _mayExist;

    public string Name => $"{cluster.Spec.Image} in pod {_key.Name}";

    public void CreateDirectory(CancellationToken token)
    {
        if (!_mayExist)
        {
            Await(StartAsync(token), token);
        }

        Execute("rm -rf ./*", input: null, Stream.Null, token);
    }

    public void Write(string name, Action<Stream> write, CancellationToken token)
    {
        using var file = ScratchFile.Create();
        write(file);
        file.Position = 0;
        var length = file.Length;
        Execute($"head -c {length} > {name} && [ $(wc -c < {name}) -eq {length} ]", file, Stream.Null, token);
    }

    public int Run(CancellationToken token)
    {
        Execute($": > {SidecarHost.Request}", input: null, Stream.Null, token);
        while (true)
        {
            if (QueryNumber(AwaitExit, token) is { } exitCode)
            {
                return (int)exitCode;
            }
        }
    }

    public FileStream OpenFile(string name, CancellationToken token)
    {
        var file = ScratchFile.Create();
        try
        {
            Execute($"cat {name}", input: null, file, token);
            file.Flush();
            file.Position = 0;
            return file.Length == QueryNumber($"wc -c < {name}", token)
                ? file
                : throw new IOException($"only a part of {name} has come through the API server: try again");
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public void ReleaseDirectory()
    {
        // Nothing to do: the next replay empties the folder, and the last one's files are deleted with the pod.
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_mayExist)
            {
                await api.DeleteAsync<V1Pod>(_key.Namespace, _key.Name, new DeleteOptions(), CancellationToken.None);
            }
        }
        catch (Exception error) when (error is KubernetesApiException or KubernetesUnreachableException)
        {
            await Console.Error.WriteLineAsync(CommandHints.AddContext(
                $"A pod may be left, with a copy of the keys: run kubectl delete pod {_key.Name} -n {_key.Namespace}"));
        }
    }

    static V1ContainerState? StateOf(V1Pod pod) =>
        pod.Status?.ContainerStatuses?.FirstOrDefault(one => one.Name == LoaderObjects.Container)?.State;

    static string? DescribeExit(V1Pod pod) => StateOf(pod)?.Terminated switch
    {
        { Reason: "OOMKilled" } => "it ran out of memory: give the cluster more, or put a server on your PATH",
        { } exit => pod.Status!.Message ?? $"it exited with code {exit.ExitCode} {exit.Message}".Trim(),
        null => pod.Status?.Phase == "Failed" ? $"it has failed: {pod.Status.Message}" : null,
    };

    async Task StartAsync(CancellationToken token)
    {
        var isOpenShift = await api.HasGroupAsync("security.openshift.io", token);
        var pod = LoaderObjects.BuildPod(cluster, _key.Name, isOpenShift);
        try
        {
            _mayExist = true;
            await api.CreateAsync(pod, token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            _mayExist = false;
            throw;
        }

        Console.Error.WriteLine($"Pod {_key.Name} replays append-only files.");
        for (var waited = Stopwatch.StartNew(); StateOf(pod)?.Running is null;)
        {
            if (DescribeExit(pod) is not null || waited.Elapsed > StartTimeout)
            {
                var why = StateOf(pod)?.Waiting?.Message ?? FollowerObservation.ProblemOf(pod);
                throw new IOException($"it has not started: {why ?? "see the namespace's events"}");
            }

            await Task.Delay(ClusterView.Backoff(waited.Elapsed) * 2, token);
            pod = await api.GetAsync<V1Pod>(_key.Namespace, _key.Name, token);
        }
    }

    long? QueryNumber(string script, CancellationToken token)
    {
        using var output = new MemoryStream();
        Execute(script, input: null, output, token);
        return long.TryParse(output.ToArray(), out var number) ? number : null;
    }

    void Execute(string script, Stream? input, Stream output, CancellationToken token)
    {
        var shell = new PodShell(api, _key, LoaderObjects.Container);
        Await(shell.RunAsync($"mkdir -p {Folder} && cd {Folder} && {script}", input, output, token), token);
    }

    void Await(Task work, CancellationToken token)
    {
        try
        {
            work.GetAwaiter().GetResult();
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            throw new IOException(
                $"{error.Message}: you need create, get and delete on pods, and get and create on pods/exec, or else "
                + "redis-server or valkey-server on your PATH",
                error);
        }
        catch (Exception error) when (error is IOException or KubernetesApiException or KubernetesUnreachableException)
        {
            throw new IOException(FindExitCauseAsync(token).GetAwaiter().GetResult() ?? error.Message, error);
        }
    }

    /// <summary>Describes why the pod terminated. The kubelet reports that shortly after an exec fails.</summary>
    async Task<string?> FindExitCauseAsync(CancellationToken token)
    {
        await Task.Delay(TimeSpan.FromSeconds(2), token);
        var reading = await Task.WhenAny(api.GetAsync<V1Pod>(_key.Namespace, _key.Name, token));
        return reading.IsCompletedSuccessfully ? DescribeExit(await reading) : null;
    }
}
