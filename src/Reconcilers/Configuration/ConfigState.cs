using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// The directives that servers should have, those that they have, and those that may stand in redis.conf, the file
/// from which they start. Nothing here decides anything.
/// </summary>
/// <remarks>
/// A container that restarts in place reads the file, so one bad value in it would keep every server from starting
/// again. Therefore:
/// <para>A value gets into the file only after every server that answers has taken it.</para>
/// <para>
/// A directive that servers take only when they start never gets into the file. It stands in the pod template
/// (<see cref="FixedLines"/>): the first pod of the new template is its trial, and all others keep what they have.
/// </para>
/// <para>
/// While no server answers, the file stays as it is. Only a directive that a server names as the reason why it does not
/// start follows the spec, so that a correction gets through.
/// </para>
/// </remarks>
public sealed class ConfigState
{
    readonly ClusterView _view;

    /// <summary>Directives that servers take only when they start.</summary>
    readonly SortedSet<string> _fixed;

    /// <summary>Directives that the user removed and whose defaults only a start tells.</summary>
    readonly SortedSet<string> _removed;

    ConfigState(ClusterView view)
    {
        _view = view;
        var name = ClusterNames.ConfigMap(view.Observation.Key.Name);
        Map = view.Observation.Objects.ConfigMaps.FirstOrDefault(map => map.Metadata.Name == name && view.IsOurs(map));
        Notes = DirectiveNotes.Of(Map);
        Wanted = BusProtection.WithoutNeedlessOff(
            RedisConfig.Directives(WithoutRefusedTls(view.Observation), SmallestLimit(view)), Map);

        // The pod templates count as notes too. Otherwise a deleted ConfigMap would change them and replace every pod.
        var sets = view.Observation.Objects.StatefulSets.Where(view.IsOurs);
        var lines = sets.SelectMany(set => FixedConfig.Parse(set.Spec?.Template)).ToList();
        _fixed = new SortedSet<string>(Notes.Fixed, StringComparer.Ordinal);
        _fixed.UnionWith(lines.Where(line => line.Value is not null).Select(line => line.Name));
        _removed = new SortedSet<string>(Notes.Removed, StringComparer.Ordinal);
        _removed.UnionWith(lines.Where(line => line.Value is null).Select(line => line.Name));
        File = ReadFile();
        FixedLines = WriteFixedLines(lines);
    }

    /// <summary>The ConfigMap; null where there is none.</summary>
    public V1ConfigMap? Map { get; }

    /// <summary>What was learnt from the servers.</summary>
    public DirectiveNotes Notes { get; }

    /// <summary>The directives that the servers should have.</summary>
    public IReadOnlyDictionary<string, string> Wanted { get; }

    /// <summary>The directives in the file; null where there is none.</summary>
    public IReadOnlyDictionary<string, string>? File { get; }

    /// <summary>
    /// The lines of configuration that pods are started with in addition to the file. A directive that was removed is
    /// named in a comment: that changes the template, so the pods are replaced.
    /// </summary>
    public string FixedLines { get; }

    public static ConfigState Of(ClusterView view) =>
        view.GetOrDerive(nameof(ConfigState), view => new ConfigState(view));

    /// <summary>The directives that may stand in the file now.</summary>
    public SortedDictionary<string, string> NextFile()
    {
        // A new cluster has no servers that a bad value could keep from starting again, so the user can correct it.
        if (!_view.Observation.WasFormed || (_view.Members.Count == 0 && File is null))
        {
            return MemoryLimit.ForNewServers(_view, Copy(Wanted));
        }

        var file = Copy(File);
        if (_view.Members.Count == 0)
        {
            CorrectBlamed(file);
        }
        else
        {
            FollowServers(file);
        }

        return file;
    }

    /// <summary>Directives that the user removed and whose defaults are unknown.</summary>
    public IReadOnlyList<string> RemovedWithoutDefault() =>
    [
        .. from name in File?.Keys ?? []
           where !Wanted.ContainsKey(name) && !_removed.Contains(name) && DefaultOf(name) is null
           select name,
    ];

    /// <summary>Directives that can be set on running servers and that some of them lack.</summary>
    public IReadOnlyList<DirectiveChange> Changes()
    {
        var changes = new List<DirectiveChange>();
        foreach (var name in Wanted.Keys.Union(File?.Keys ?? []).Order(StringComparer.Ordinal))
        {
            if (ValueOf(name) is { } value && !_fixed.Contains(name) && Lacking(name) is { Count: > 0 } lacking)
            {
                var isNew = File?.ContainsKey(name) != true;
                changes.Add(new DirectiveChange(name, value, isNew, [.. lacking.Select(member => member.Reference)]));
            }
        }

        return changes;
    }

    /// <summary>No server answers: only directives that keep servers from starting follow the spec.</summary>
    void CorrectBlamed(SortedDictionary<string, string> file)
    {
        foreach (var name in file.Keys.Where(IsBlamed).ToList())
        {
            if (!_fixed.Contains(name) && Wanted.TryGetValue(name, out var value))
            {
                file[name] = value;
            }
            else
            {
                file.Remove(name);
            }
        }
    }

    /// <summary>Servers answer: the file follows what all of them have.</summary>
    void FollowServers(SortedDictionary<string, string> file)
    {
        foreach (var (name, value) in Wanted)
        {
            if (!_fixed.Contains(name) && Lacking(name).Count == 0)
            {
                file[name] = value;
            }
        }

        foreach (var name in file.Keys.Where(name => !Wanted.ContainsKey(name)).ToList())
        {
            if (DefaultOf(name) is not null ? Lacking(name).Count == 0 : _removed.Contains(name))
            {
                file.Remove(name);
            }
        }
    }

    /// <summary>
    /// Whether the last words of a server that ended name the directive in quotes. They do where it cannot be read
    /// (<c>&gt;&gt;&gt; 'save 1'</c>) or where another value would help (<c>set the 'aof-load-truncated' configuration
    /// option to yes</c>).
    /// </summary>
    bool IsBlamed(string name)
    {
        var ends =
            from pod in _view.Observation.Pods
            select pod.Container?.State?.Terminated ?? pod.Container?.LastState?.Terminated;
        return ends.Select(end => end?.Message ?? "").Any(words =>
            words.Contains($"'{name}'", StringComparison.Ordinal)
            || words.Contains($"'{name} ", StringComparison.Ordinal));
    }

    /// <summary>The value that a directive should have on every server; null where servers decide.</summary>
    string? ValueOf(string name) => Wanted.GetValueOrDefault(name) ?? DefaultOf(name);

    /// <summary>
    /// Servers that started with TLS never told the default that they go back to without it. Without TLS they refuse
    /// their own default of <see cref="BusProtection"/>.
    /// </summary>
    string? DefaultOf(string name) => name == BusProtection.Directive
        ? BusProtection.Off
        : Notes.Defaults.GetValueOrDefault(name) ?? (name == RedisConfig.EndpointType ? "ip" : null);

    /// <summary>The servers that answer and have another value than they should.</summary>
    List<Member> Lacking(string name) => ValueOf(name) is { } value && !IsRaised(name)
        ? [.. _view.Members.Where(member => !Has(member, name, value))]
        : [];

    /// <summary>While a large key moves, cluster-node-timeout is higher than configured on purpose.</summary>
    bool IsRaised(string name) => name == NodeTimeouts.Directive && _view.Observation.Objects.StatefulSets.Any(set =>
        _view.IsOurs(set) && NodeTimeouts.ReadNote(set) is not null);

    bool Has(Member member, string name, string value)
    {
        if (member.Server.Config.TryGetValue(name, out var reading))
        {
            return DirectiveText.IsSame(name, value, reading)
                || (Notes.Readings.GetValueOrDefault(name) is { } noted
                    && noted.Value == value
                    && noted.Readings.Contains(reading, StringComparer.Ordinal));
        }

        // A server that does not report a directive started with the file's value. Else it would be set in every pass.
        return File?.GetValueOrDefault(name) == value;
    }

    /// <summary>What the operator wrote into the file. Edits by others are not what the user asked for.</summary>
    SortedDictionary<string, string>? ReadFile()
    {
        if (Map is not { } map || map.Data?.GetValueOrDefault(ConfigMaps.RedisConfKey) is not { } text)
        {
            return null;
        }

        var found = RedisConfig.Parse(text);
        var settled = Copy(Wanted);
        foreach (var name in _fixed.Where(Wanted.ContainsKey))
        {
            settled.Remove(name);
            if (found.TryGetValue(name, out var value))
            {
                settled[name] = value;
            }
        }

        // The stamp tells what the operator wrote last, whatever the text says by now.
        var scripts = ScriptState.Of(_view).Stored;
        var written = ConfigMaps.Build(_view.Observation.Cluster, settled, TlsConfig.Of(map), scripts);
        var source = (map.Metadata.Uid, map.Metadata.ResourceVersion, written.Data![ConfigMaps.RedisConfKey]);
        return _view.Lasting.GetOrDerive(nameof(ReadFile), source, () => ObjectApplier.IsMadeFrom(written, map))
            ? settled
            : found;
    }

    /// <summary>
    /// A directive needs no line where the file has the same value. A line that the pods have already stays all the
    /// same: without it they would be replaced.
    /// </summary>
    string WriteFixedLines(IReadOnlyList<FixedDirective> lines)
    {
        var set =
            from name in _fixed.Where(Wanted.ContainsKey)
            let value = Wanted[name]
            where File?.GetValueOrDefault(name) != value || lines.Any(line => line.Name == name && line.Value == value)
            select (name, (string?)value);
        return FixedConfig.Write([.. set, .. _removed.Select(name => (name, (string?)null))], lines);
    }

    /// <summary>Clients notice the directives that come with TLS, so these wait for a certificate that fits.</summary>
    static RedisCluster WithoutRefusedTls(ClusterObservation seen) =>
        seen is { Cluster.Spec.Tls: not null, WasFormed: true } && TlsFiles.Of(seen.CredentialsSecret).Newest is null
            ? seen.Cluster with { Spec = seen.Cluster.Spec with { Tls = null } }
            : seen.Cluster;

    /// <summary>
    /// While pods with another memory limit replace the old ones, all servers get what the smallest pod can bear.
    /// </summary>
    static decimal? SmallestLimit(ClusterView view)
    {
        var containers =
            from pod in view.Observation.Pods
            select pod.Pod.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);
        var resources = containers.Select(container => container?.Resources);
        return resources.Append(view.Spec.Resources).Min(RedisConfig.MemoryLimit);
    }

    static SortedDictionary<string, string> Copy(IReadOnlyDictionary<string, string>? directives) =>
        new(directives?.ToDictionary() ?? [], StringComparer.Ordinal);
}

/// <summary>A directive to set on some servers.</summary>
/// <param name="Name">The directive.</param>
/// <param name="Value">As CONFIG SET takes it.</param>
/// <param name="IsNew">Whether servers had their default so far.</param>
/// <param name="Servers">The servers that lack it.</param>
public sealed record DirectiveChange(string Name, string Value, bool IsNew, IReadOnlyList<ServerReference> Servers);
