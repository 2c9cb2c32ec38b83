using System.Text;
using Slotwise.Kubernetes.Client;
using Slotwise.Redis.Sizes;
using Slotwise.Tools.Live;
using Slotwise.Tools.Status;

namespace Slotwise.Tools.Cli;

/// <summary>Starts redis-cli or valkey-cli in one of the cluster's pods.</summary>
static class PodPrompt
{
    /// <summary>
    /// Reads the password from stdin, as short octal lines that a terminal does not alter, and starts the client. A
    /// marker byte is printed before and after the read. The ulimit kills a client before a large reply can use up the
    /// server's memory.
    /// </summary>
    const string Script = """
        client=$(command -v valkey-cli || echo redis-cli)
        [ ! -r /etc/slotwise/config/query.sh ] || . /etc/slotwise/config/query.sh
        stty -echo 2> /dev/null
        printf '\036'
        while read -r part && [ "$part" != . ]; do octal=$octal$part; done
        stty echo 2> /dev/null
        printf '\036'
        [ -z "$octal" ] || export REDISCLI_AUTH="$(printf "$octal")"
        export TERM=xterm REDISCLI_HISTFILE=/dev/null
        ulimit -d "$0"
        exec "$client" -p "${data_port:-6379}" $secure "$@"
        """;

    const long MinMemory = 16 << 20;
    const long MaxMemory = 1 << 30;

    /// <param name="named">The pod that the user has chosen; null for the first master.</param>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        LiveApi api, ClusterSnapshot snapshot, string? named, RedisCredentials? login, CancellationToken token)
    {
        var cluster = NamespacedName.Of(snapshot.Resource);
        var pods = snapshot.Pods.Where(pod => pod.Endpoint is not null)
            .OrderBy(pod => (pod.Server is null, !pod.IsReady));
        var server = pods.ThenBy(pod => !IsMaster(pod)).FirstOrDefault(pod => pod.Name == (named ?? pod.Name))
            ?? throw new UserErrorException(
                $"{named ?? cluster.Name} has no running server: "
                + $"slotwise status {cluster.Name} -n {cluster.Namespace} says why");
        var clientPod = pods.ThenBy(IsMaster).ThenByDescending(MemoryBudget)
            .FirstOrDefault(pod => MemoryBudget(pod) >= MinMemory)
            ?? throw new UserErrorException(
                $"no pod of {cluster.Name} has enough free memory for a prompt: give one command after --");
        string[] command =
        [
            "sh", "-c", Script, $"{MemoryBudget(clientPod) >> 10}", "-h", server.Endpoint!.Value.Host,

            // Follow redirections (-c) only if the user chose no pod, as they would move the prompt away from it.
            .. named is null ? (string[])["-c"] : [],
            .. login is null ? [] : (string[])["--user", login.User],
        ];
        var isTerminal = !Console.IsInputRedirected && !Console.IsOutputRedirected;
        try
        {
            var exec = new ExecRequest(ClusterNames.RedisContainer, command, HasInput: true, isTerminal);
            using var socket = await api.Client.OpenExecAsync(cluster with { Name = clientPod.Name }, exec, token);
            return await new RemoteTerminal(socket, isTerminal).RunAsync(Encode(login?.Password ?? ""), token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            throw new UserErrorException(
                $"you may not open a prompt in pod {clientPod.Name}: ask for a role that allows get and create on "
                + "pods/exec, or give one command after --",
                error);
        }

        bool IsMaster(PodSnapshot pod) => snapshot.MasterOf(pod.Shard)?.Name == pod.Name;
    }

    /// <summary>
    /// Returns the bytes that redis-cli may use inside a server's container: half of the container's free memory, up to
    /// a maximum, or the minimum if the server did not answer.
    /// </summary>
    static long MemoryBudget(PodSnapshot pod) => pod.Server is { } server
        ? Math.Min(MaxMemory, ContainerMemory.Of(server.Info, pod.MemoryLimit)?.Headroom / 2 ?? MaxMemory)
        : MinMemory;

    static string Encode(string password) => string.Concat(
        from line in Encoding.UTF8.GetBytes(password).Chunk(64)
        select string.Concat(line.Select(one => $@"\{Convert.ToString(one, 8)}")) + "\n") + ".\n";
}
