using System.Net;
using System.Runtime.CompilerServices;
using Slotwise.Kubernetes.Client;

namespace Slotwise.Tools.Logs;

/// <summary>Reads one container's log. Each read continues after the last line of the one before.</summary>
/// <param name="since">The time of the oldest line that is wanted; null for all that the node has kept.</param>
sealed class ContainerLog(
    KubernetesApi api, NamespacedName cluster, DateTimeOffset? since, Action<string> reportMissing)
{
    DateTimeOffset? _position = since;
    int _restarts;
    bool _wasRunning;

    /// <summary>Whether the last read reached the end of the log without an error.</summary>
    public bool WasRead { get; private set; }

    /// <summary>Whether there may be lines that no read has returned yet.</summary>
    public bool MayHaveMore(LogSource source) =>
        !WasRead || _wasRunning || source.Container.RestartCount > _restarts;

    /// <summary>Returns the new lines. After a restart, those of the previous run come first.</summary>
    public async IAsyncEnumerable<LogLine> ReadAsync(
        LogSource source, bool follows, [EnumeratorCancellation] CancellationToken token)
    {
        bool[] runs = source.Container.RestartCount > _restarts ? [true, false] : [false];
        _restarts = source.Container.RestartCount;
        _wasRunning = source.Container.State?.Running is not null;
        WasRead = true;
        foreach (var isPrevious in runs)
        {
            // The API server rounds the time down to seconds, so it sends some lines again.
            var start = _position;
            var request = new LogRequest(source.Container.Name, start, isPrevious, follows && !isPrevious);
            await using var lines = api.StreamLogAsync(NamespacedName.Of(source.Pod), request, token)
                .GetAsyncEnumerator(token);
            while (await MoveNextAsync(lines, source, isPrevious))
            {
                if (LogLine.Parse(source.Label, lines.Current) is { } line && (start is null || line.At > start))
                {
                    _position = _position > line.At ? _position : line.At;
                    if (!source.IsOperator || line.IsAbout(cluster))
                    {
                        yield return line;
                    }
                }
            }
        }
    }

    async Task<bool> MoveNextAsync(IAsyncEnumerator<string> lines, LogSource source, bool isPrevious)
    {
        try
        {
            return await lines.MoveNextAsync();
        }
        catch (KubernetesApiException error) when (isPrevious && error.Code == HttpStatusCode.BadRequest)
        {
            // The node has removed the log of the previous run.
            return false;
        }
        catch (Exception error) when (error is TimeoutException || ErrorText.TryDescribe(error) is not null)
        {
            WasRead = false;
            var pod = source.Pod.Metadata;
            reportMissing(error switch
            {
                KubernetesApiException { IsForbidden: true } =>
                    $"the logs in namespace {pod.NamespaceProperty}: ask for a role that allows get on pods/log",
                KubernetesApiException { IsNotFound: true } => $"pod {pod.Name} does not exist",
                TimeoutException => $"the log of {pod.Name}: node {source.Pod.Spec?.NodeName} does not answer",
                _ => $"the log of {pod.Name}: {ErrorText.TryDescribe(error)}",
            });
            return false;
        }
    }
}
