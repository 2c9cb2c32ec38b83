using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Tracks directives with new values, and decides which values running servers may get now. New values are
/// canary-tested one at a time, and reach the other servers together or not at all: <c>appendonly no</c> may be
/// intended only along with a <c>save</c> that has a typo.
/// </summary>
public sealed class NewDirectives
{
    readonly ClusterView _view;
    readonly ConfigState _config;
    readonly SortedDictionary<string, NewValue> _new = new(StringComparer.Ordinal);

    /// <summary>
    /// Directives that were set on one server as a test and then removed from the spec, and that a server may still
    /// have.
    /// </summary>
    readonly List<NewValue> _abandoned = [];

    /// <summary>
    /// The names of directives whose new values would do harm now, such as a too low <c>maxmemory</c>. They are neither
    /// tested nor set, and do not delay other directives.
    /// </summary>
    readonly IReadOnlyList<string> _postponed;

    NewDirectives(ClusterView view)
    {
        _view = view;
        _config = ConfigState.Of(view);

        // The operator's own limit for the cluster bus follows from maxmemory, and so waits with it.
        var unsafeLimits = MemoryLimit.Postponed(view);
        var delaysBus = unsafeLimits.Count > 0 && _config.NeedsNoCanary(BusBuffers.Directive);
        _postponed =
        [
            .. unsafeLimits,
            .. delaysBus ? [BusBuffers.Directive] : Array.Empty<string>(),
            .. AnnounceServers.AreHostnamesAwaited(view) ? [RedisConfig.EndpointType] : Array.Empty<string>(),
        ];
        foreach (var (name, value) in _config.LiveValues)
        {
            var lacking = _config.ServersLacking(name, value);
            var inFile = _config.File?.GetValueOrDefault(name);
            if (inFile is null && !_config.Wanted.ContainsKey(name))
            {
                if (lacking.Count > 0 || view.Unreachable.Count > 0)
                {
                    _abandoned.Add(Describe(name, value, lacking) with { IsDue = false, Objection = null });
                }
            }
            else if (!_config.NeedsNoCanary(name) && (inFile != value || IsInFileUntested(name, value, lacking)))
            {
                _new[name] = Describe(name, value, lacking);
            }
        }

        var together = _new.Where(entry => !_postponed.Contains(entry.Key)).Select(entry => entry.Value).ToList();
        IsAnyRefused = together.Exists(value => value.Refuse(view) is not null);
        AreAllProven = together.TrueForAll(value => value.IsProven(view));
    }

    /// <summary>The new directive values to test on one canary server before the others get them.</summary>
    public IEnumerable<NewValue> Values =>
        _new.Select(entry => entry.Value with { IsDue = !_postponed.Contains(entry.Key) && !IsAnyRefused })
            .Concat(_abandoned);

    bool IsAnyRefused { get; }

    bool AreAllProven { get; }

    public static NewDirectives Of(ClusterView view) =>
        view.GetOrCompute(nameof(NewDirectives), view => new NewDirectives(view));

    /// <summary>
    /// Whether a directive's desired value has passed its canary test or needs none, and so may enter redis.conf once
    /// all servers have it.
    /// </summary>
    public bool IsProven(string name) => _new.GetValueOrDefault(name)?.IsProven(_view) != false;

    /// <summary>Whether a directive's desired value is known to be fatal, or has failed its canary test.</summary>
    public bool IsRefused(string name) => _new.GetValueOrDefault(name)?.Refuse(_view) is not null;

    /// <summary>Returns the CONFIG SET changes to make now, except tests of a new value on a single server.</summary>
    public IReadOnlyList<DirectiveChange> Changes() =>
    [
        .. from entry in _config.LiveValues
           where !_postponed.Contains(entry.Key)
           let value = ChooseValue(entry.Key, entry.Value)
           where value is not null
           let lacking = _config.ServersLacking(entry.Key, value)
           where lacking.Count > 0
           select _config.Change(entry.Key, value, lacking),
    ];

    /// <summary>
    /// Returns the value to give a directive on running servers: the desired one once tested, the old one after a
    /// failed test, or null for no change.
    /// </summary>
    string? ChooseValue(string name, string value)
    {
        if (AreAllProven || !_new.TryGetValue(name, out var newValue))
        {
            return value;
        }

        var mustRevert = IsAnyRefused && newValue.FindTest(_view) is { Run: null };
        return mustRevert && _config.StartupValue(name) is var former && former != value ? former : null;
    }

    /// <summary>
    /// Whether the value entered redis.conf without a canary test, as in a new cluster or after failed starts.
    /// </summary>
    bool IsInFileUntested(string name, string value, List<Member> lacking) =>
        (lacking.Count > 0 && lacking.Count == _view.Members.Count)
        || (CanaryAnnotation.Of(_view).Tests.Count > 0
            && CanaryAnnotation.Of(_view).Find(CanaryAnnotation.FieldOf(name), FingerprintOf(value))
                is { PassedOn: [] });

    NewValue Describe(string name, string value, List<Member> lacking) => new(
        CanaryAnnotation.FieldOf(name),
        FingerprintOf(value),
        _view.Members,
        lacking,
        canary => new ConfigureServers(
            [_config.Change(name, value, [canary])], ObjectReference.Of(_config.Map!), _config.Learned))
    {
        Objection = FatalDirectives.Refuse(_view.Spec, name, value, _config.MaxMemory)
            ?? ClientLimits.Refuse(name, value, lacking),
    };

    static string FingerprintOf(string value) => ContentHash.Of(JsonValue.Create(value));
}
