using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Clock;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Kubernetes.Api;

/// <summary>The API server as a process at an address sees it: every request travels there and back, and either way may be cut.</summary>
public sealed class ApiClient : IKubernetesApi
{
    /// <summary>How often a client finds out whether its watches still stand (HTTP/2 keep-alive pings).</summary>
    static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(10);

    /// <summary>Who owns what is written other than by apply.</summary>
    const string Writer = "slotwise";

    readonly ApiServer _server;
    readonly Process _process;
    readonly string _address;
    readonly List<WatchStream> _watches = [];
    int _missed;
    bool _pings;

    internal ApiClient(ApiServer server, Process process, string address)
    {
        _server = server;
        _process = process;
        _address = address;
        process.Ended += () => BreakWatches("the client ended");
    }

    internal bool IsReached => _process.IsAlive && _server.World.Network.Reaches(Network.ApiServer, _address);

    Store Store => _server.Store;

    bool Reaches => _server.World.Network.Reaches(_address, Network.ApiServer);

    public Task<T> GetAsync<T>(string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => AskAsync(Request<T>("get", ns, name), () => Store.Get<T>(ns, name), cancellationToken);

    /// <summary>All on one page, as a server sends them that answers from its cache.</summary>
    public Task<KubernetesList<T>> ListAsync<T>(string? ns, ListOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => AskAsync(
        Request<T>("list", ns, ""),
        () => new KubernetesList<T>([.. Store.List<T>(ns, options.LabelSelector).Where(obj => IsSelected(obj, options.FieldSelector))], Store.Version.ToString(CultureInfo.InvariantCulture), null),
        cancellationToken);

    public async IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(string? ns, WatchOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        var from = long.Parse(options.ResourceVersion, CultureInfo.InvariantCulture);
        using var watch = await AskAsync(
            Request<T>("watch", ns, ""),
            () => _server.IsForgotten(from) ? throw Refusal.TooOld(from) : Open(ObjectKind.Of<T>(), ns, options.LabelSelector, from, options.Timeout),
            cancellationToken);
        while (true)
        {
            while (watch.TryTake(out var told))
            {
                if (told.Object is null || IsSelected((T)told.Object, options.FieldSelector))
                {
                    yield return new WatchEvent<T>(told.Type, (T)told.Object!, told.ResourceVersion);
                }
            }

            if (watch.IsOver)
            {
                _watches.Remove(watch);
                if (watch.Trouble is { } trouble)
                {
                    throw new KubernetesUnreachableException(trouble);
                }

                yield break;
            }

            await watch.WaitAsync(cancellationToken);
        }
    }

    public Task<T> CreateAsync<T>(T obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        AskAsync(Request<T>("create", obj.Metadata.NamespaceProperty, obj.Metadata.Name ?? ""), () => Store.Create(obj, Writer), cancellationToken);

    public Task<T> DryRunCreateAsync<T>(string ns, JsonObject obj, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        AskAsync(Request<T>("dry-run", ns, ""), () => Store.DryRunCreate<T>(obj), cancellationToken);

    public Task<T> ApplyAsync<T>(T obj, ApplyOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T>
    {
        return AskAsync(Request<T>("apply", obj.Metadata.NamespaceProperty, obj.Metadata.Name ?? "", options.Subresource), () => Store.Apply(obj, options), cancellationToken);
    }

    public Task<T> MergePatchAsync<T>(string? ns, string name, JsonObject patch, string? subresource, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> =>
        AskAsync(Request<T>("patch", ns, name, subresource), () => Store.Patch<T>(ns, name, patch, subresource, Writer), cancellationToken);

    public Task<V1Lease> ReplaceLeaseAsync(V1Lease lease, CancellationToken cancellationToken) =>
        AskAsync(Request<V1Lease>("update", lease.Metadata.NamespaceProperty, lease.Metadata.Name ?? ""), () => Store.Replace(lease, Writer), cancellationToken);

    public Task DeleteAsync<T>(string? ns, string name, DeleteOptions options, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<T> => AskAsync(
        Request<T>("delete", ns, name),
        () =>
        {
            Store.Delete<T>(ns, name, options);
            return true;
        },
        cancellationToken);

    public Task EvictAsync(string ns, string pod, DeleteOptions options, CancellationToken cancellationToken) => AskAsync(
        Request<V1Pod>("delete", ns, pod),
        () =>
        {
            _server.World.ControlPlane.Budgets.Evict(ns, pod, options);
            return true;
        },
        cancellationToken);

    Task<TAnswer> AskAsync<TAnswer>(ApiRequest request, Func<TAnswer> effect, CancellationToken cancellationToken)
    {
        var asked = new Question<TAnswer>(cancellationToken);
        if (!_process.IsAlive || asked.Task.IsCompleted)
        {
            return asked.Task;
        }

        asked.GivesUp = _server.World.Simulator.After(
            KubernetesApi.RequestTimeout, () => asked.Fail(new KubernetesUnreachableException($"no answer within {KubernetesApi.RequestTimeout.TotalSeconds} s")));
        var fault = _server.Choose?.Invoke(request);
        _server.World.Simulator.After(_server.Draw(_server.World.Delays.Request), () => Arrive(request, fault, effect, asked));
        return asked.Task;
    }

    /// <summary>The request has come to the server, or is lost. That its client has ended meanwhile does not stop it.</summary>
    void Arrive<TAnswer>(ApiRequest request, ApiFault? fault, Func<TAnswer> effect, Question<TAnswer> asked)
    {
        if (!Reaches)
        {
            return;
        }

        var answer = fault is { Code: not null, AfterEffect: false } ? null : Carry(effect, asked);
        if (fault?.Code is not null)
        {
            var refusal = fault.Refuse(request);
            answer = () => asked.Fail(refusal);
        }

        if (fault?.NoAnswer == true)
        {
            return;
        }

        _server.World.Simulator.After(_server.Draw(_server.World.Delays.Request), () =>
        {
            if (IsReached)
            {
                answer!();
            }
        });
    }

    static Action Carry<TAnswer>(Func<TAnswer> effect, Question<TAnswer> asked)
    {
        try
        {
            var answer = effect();
            return () => asked.Answer(answer);
        }
        catch (KubernetesApiException refusal)
        {
            return () => asked.Fail(refusal);
        }
    }

    /// <summary>By name, the only field that anybody selects by here.</summary>
    static bool IsSelected<T>(T obj, string? fields)
        where T : class, IKubernetesObject<T> => fields is null || fields == $"metadata.name={obj.Metadata.Name}";

    WatchStream Open(ObjectKind kind, string? ns, string? labels, long from, TimeSpan timeout)
    {
        var watch = new WatchStream(_server, this, kind, ns, labels, from, timeout);
        _watches.Add(watch);
        if (!_pings)
        {
            _pings = true;
            _server.World.Simulator.After(KeepAlive, Ping);
        }

        return watch;
    }

    void Ping()
    {
        if (!_process.IsAlive)
        {
            return;
        }

        _missed = Reaches && IsReached ? 0 : _missed + 1;
        if (_missed >= 3)
        {
            BreakWatches("the connection is dead");
        }

        foreach (var watch in _watches)
        {
            watch.Resume();
        }

        _server.World.Simulator.After(KeepAlive, Ping);
    }

    void BreakWatches(string why)
    {
        foreach (var watch in _watches.ToList())
        {
            watch.Break(why);
        }

        _watches.Clear();
    }

    ApiRequest Request<T>(string verb, string? ns, string name, string? subresource = null)
        where T : class, IKubernetesObject<T> => new(_process.Name, verb, KubernetesKind.Of<T>().Plural, $"{ns}/{name}", subresource);

    /// <summary>A request on its way. The first that becomes of it counts.</summary>
    sealed class Question<TAnswer>
    {
        // completed where it is: continuations of the asking process go through its own context
        readonly TaskCompletionSource<TAnswer> _source = new();
        readonly CancellationTokenRegistration _cancellation;

        public Question(CancellationToken cancellationToken) =>
            _cancellation = cancellationToken.UnsafeRegister(_ => _source.TrySetCanceled(cancellationToken), null);

        public Task<TAnswer> Task => _source.Task;

        public Appointment? GivesUp { get; set; }

        public void Answer(TAnswer answer)
        {
            End();
            _source.TrySetResult(answer);
        }

        public void Fail(Exception exception)
        {
            End();
            _source.TrySetException(exception);
        }

        void End()
        {
            GivesUp?.Cancel();
            _cancellation.Unregister();
        }
    }
}
