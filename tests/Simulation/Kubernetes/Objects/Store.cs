using System.Globalization;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <summary>
/// The objects of an API server, as its clients see them: versions, preconditions, owners of fields, finalizers and deletions that take their time. One thread uses it.
/// </summary>
/// <remarks>
/// Clients write through JSON, so that nothing survives that the wire would lose. Kubernetes' own controllers, who act on the newest version at once, write whole objects
/// with <see cref="Write"/>.
/// </remarks>
sealed partial class Store(TimeProvider time, Random random)
{
    readonly Dictionary<ObjectKind, SortedDictionary<NamespacedName, Entry>> _kinds = [];
    readonly List<Action<Change>> _listeners = [];

    /// <summary>The version of the newest write.</summary>
    public long Version { get; private set; }

    /// <summary>The time as objects show it: in whole seconds.</summary>
    public DateTimeOffset Now
    {
        get
        {
            var now = time.GetUtcNow();
            return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerSecond));
        }
    }

    /// <summary>Whether a RedisCluster must obey the rules of its definition.</summary>
    public bool ChecksClusters { get; set; } = true;

    /// <summary>Tells of every change at once and in order. Who listens makes appointments and writes nothing.</summary>
    public void Listen(Action<Change> listener) => _listeners.Add(listener);

    public T? Find<T>(NamespacedName key)
        where T : class, IKubernetesObject<T> => (T?)Find(ObjectKind.Of<T>(), key)?.Object;

    /// <exception cref="KubernetesApiException">404.</exception>
    public T Get<T>(string? ns, string name)
        where T : class, IKubernetesObject<T> => (T)Get(ObjectKind.Of<T>(), ns, name).Object;

    /// <summary>The namespaces that are being deleted, in which nothing can be created.</summary>
    public ISet<string> DeletedNamespaces { get; } = new SortedSet<string>(StringComparer.Ordinal);

    /// <summary>The objects of a kind, in the order of their names.</summary>
    /// <param name="ns">Null for all namespaces.</param>
    /// <param name="labels">A label, or <c>label=value</c>; null for all objects.</param>
    public IEnumerable<T> List<T>(string? ns = null, string? labels = null)
        where T : class, IKubernetesObject<T> => EntriesOf(ObjectKind.Of<T>()).Values.Select(entry => (T)WithUse(entry.Object))
        .Where(obj => (ns is null || obj.Metadata.NamespaceProperty == ns) && Labels.Match(labels, obj.Metadata.Labels));

    /// <summary>Makes an object for a controller.</summary>
    public T Add<T>(T obj)
        where T : class, IKubernetesObject<T> => (T)Add(ObjectKind.Of<T>(), obj, FieldOwners.None, isDryRun: false);

    /// <summary>Takes an object over from the store of another world, as it is there.</summary>
    public void Restore(IKubernetesObject obj, FieldOwners owners) => Put(ObjectKind.Of(obj), null, Rules.Complete(obj), owners);

    /// <summary>Writes a changed object for a controller, who owns no fields by it: nobody applies what controllers write.</summary>
    public IKubernetesObject Write(IKubernetesObject obj)
    {
        var kind = ObjectKind.Of(obj);
        var before = Get(kind, obj.Metadata.NamespaceProperty, obj.Metadata.Name!);
        return before.Object.Metadata.ResourceVersion == obj.Metadata.ResourceVersion
            ? Settle(kind, before, obj, before.Owners)
            : throw new InvalidOperationException($"{kind.Names.Kind} {obj.Metadata.Name} is written from an old version");
    }

    SortedDictionary<NamespacedName, Entry> EntriesOf(ObjectKind kind)
    {
        if (!_kinds.TryGetValue(kind, out var entries))
        {
            _kinds[kind] = entries = [];
        }

        return entries;
    }

    Entry? Find(ObjectKind kind, NamespacedName key) => EntriesOf(kind).GetValueOrDefault(key);

    Entry Get(ObjectKind kind, string? ns, string name) => Find(kind, kind.KeyOf(ns, name)) ?? throw Refusal.NotFound(kind, name);

    IKubernetesObject Add(ObjectKind kind, IKubernetesObject obj, FieldOwners owners, bool isDryRun)
    {
        if (DeletedNamespaces.Contains(obj.Metadata.NamespaceProperty ?? ""))
        {
            throw Refusal.NamespaceTerminating(obj.Metadata.NamespaceProperty!);
        }

        if (obj.Metadata.ResourceVersion is not null)
        {
            throw Refusal.Invalid(kind, obj.Metadata.Name, "metadata.resourceVersion", "must not be set on objects to be created");
        }

        var made = kind.With(WithAddress(null, Rules.Complete(obj)), obj.Metadata with { Uid = NewUid(), CreationTimestamp = Now, Generation = kind.HasGeneration ? 1 : null });
        made = Admit(made);
        Check(kind, null, made);
        var key = NamespacedName.Of(made);
        return Find(kind, key) is not null ? throw Refusal.AlreadyExists(kind, key.Name)
            : isDryRun ? made
            : Put(kind, null, made, owners);
    }

    void Check(ObjectKind kind, IKubernetesObject? before, IKubernetesObject after)
    {
        if (ChecksClusters || after is not RedisCluster)
        {
            Rules.Check(kind, before, after);
        }
    }

    /// <summary>Writes an object, or removes it when it is to be deleted and nothing holds it any more.</summary>
    IKubernetesObject Settle(ObjectKind kind, Entry before, IKubernetesObject after, FieldOwners owners)
    {
        if (after.Metadata is { DeletionTimestamp: not null, DeletionGracePeriodSeconds: null or 0, Finalizers: null or { Count: 0 } })
        {
            Remove(kind, before.Object);
            return after;
        }

        return Put(kind, before, after, owners);
    }

    IKubernetesObject Put(ObjectKind kind, Entry? before, IKubernetesObject after, FieldOwners owners)
    {
        var stored = kind.With(after, after.Metadata with { ResourceVersion = (Version + 1).ToString(CultureInfo.InvariantCulture) });
        EntriesOf(kind)[NamespacedName.Of(stored)] = new Entry(stored, owners);
        Tell(new Change(kind, before?.Object, stored, ++Version));
        return stored;
    }

    void Remove(ObjectKind kind, IKubernetesObject obj)
    {
        EntriesOf(kind).Remove(NamespacedName.Of(obj));
        Tell(new Change(kind, obj, null, ++Version));
    }

    void Tell(Change change)
    {
        foreach (var listener in _listeners)
        {
            listener(change);
        }
    }

    string NewUid()
    {
        var bytes = new byte[16];
        random.NextBytes(bytes);
        return new Guid(bytes).ToString();
    }

    sealed record Entry(IKubernetesObject Object, FieldOwners Owners);
}
