namespace Slotwise.Kubernetes.Queues;

/// <summary>
/// Keys to work on, like client-go's workqueue. A key is in the queue at most once, and no two workers have the same
/// key: if it is added meanwhile, it comes again when the worker is done. Urgent keys go first, but every eighth turn
/// is for the key that waits longest, so that they cannot starve the others.
/// </summary>
public sealed class WorkQueue<TKey> : IDisposable
    where TKey : struct, IComparable<TKey>
{
    const int TurnsOfUrgentKeys = 7;

    readonly TimeProvider _time;
    readonly Lock _lock = new();
    readonly SortedDictionary<TKey, Entry> _entries = [];
    readonly LinkedList<TKey> _urgent = [];
    readonly LinkedList<TKey> _normal = [];
    readonly Queue<TaskCompletionSource<TKey?>> _waiting = new();
    readonly DelayQueue<TKey> _delayed;
    readonly RateLimiter<TKey> _limiter;
    int _urgentTurns;
    bool _shutDown;

    public WorkQueue(TimeProvider time)
    {
        _time = time;
        _limiter = new RateLimiter<TKey>(time);
        _delayed = new DelayQueue<TKey>(time, Add);
    }

    /// <summary>How many keys wait for a worker.</summary>
    public int Depth
    {
        get
        {
            lock (_lock)
            {
                return _urgent.Count + _normal.Count;
            }
        }
    }

    /// <summary>For how long a worker has had its key; zero if none has one.</summary>
    public TimeSpan LongestRunning
    {
        get
        {
            lock (_lock)
            {
                return _entries.Values.Select(entry => entry.Started is { } started ? _time.GetElapsedTime(started) : default).DefaultIfEmpty().Max();
            }
        }
    }

    /// <summary>A key that waits already is not added again, but moves ahead if it is urgent now.</summary>
    public void Add(TKey key, bool urgent = false)
    {
        lock (_lock)
        {
            if (!_shutDown)
            {
                AddLocked(key, urgent);
            }
        }
    }

    /// <summary>Of several times the earliest counts; <see cref="Add"/> does not cancel it.</summary>
    public void AddAfter(TKey key, TimeSpan delay, bool urgent = false)
    {
        lock (_lock)
        {
            if (_shutDown)
            {
                return;
            }

            if (delay <= TimeSpan.Zero)
            {
                AddLocked(key, urgent);
            }
            else
            {
                _delayed.Add(key, delay, urgent);
            }
        }
    }

    /// <summary>Adds the key after its back-off, which grows with every call until <see cref="Forget"/>.</summary>
    public void AddRateLimited(TKey key, bool urgent = false, TimeSpan atLeast = default)
    {
        lock (_lock)
        {
            if (!_shutDown)
            {
                QueueMetrics.Retries.Add(1);
                var delay = _limiter.Next(key);
                _delayed.Add(key, delay > atLeast ? delay : atLeast, urgent);
            }
        }
    }

    public void Forget(TKey key)
    {
        lock (_lock)
        {
            _limiter.Forget(key);
        }
    }

    /// <summary>Since the key was last forgotten.</summary>
    public int Failures(TKey key)
    {
        lock (_lock)
        {
            return _limiter.Failures(key);
        }
    }

    /// <summary>The key is the caller's alone until <see cref="Done"/>; null after a shutdown.</summary>
    public Task<TKey?> GetAsync()
    {
        lock (_lock)
        {
            if (_shutDown)
            {
                return Task.FromResult<TKey?>(null);
            }

            if (Dequeue() is { } key)
            {
                return Task.FromResult<TKey?>(key);
            }

            var waiter = new TaskCompletionSource<TKey?>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(waiter);
            return waiter.Task;
        }
    }

    public void Done(TKey key)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue(key, out var entry) || entry.Started is null)
            {
                throw new InvalidOperationException($"{key} is not being worked on");
            }

            entry.Started = null;
            if (entry.Dirty && !_shutDown)
            {
                Enqueue(key, entry);
            }
            else
            {
                _entries.Remove(key);
            }
        }
    }

    /// <summary>Drops the keys that wait and ends the workers; those with a key are done with it first.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _shutDown = true;
            _delayed.Dispose();
            foreach (var key in _urgent.Concat(_normal))
            {
                _entries.Remove(key);
            }

            _urgent.Clear();
            _normal.Clear();
            foreach (var waiter in _waiting)
            {
                waiter.SetResult(null);
            }

            _waiting.Clear();
        }
    }

    void AddLocked(TKey key, bool urgent)
    {
        if (!_entries.TryGetValue(key, out var entry))
        {
            _entries[key] = entry = new Entry();
        }

        var raised = urgent && !entry.Urgent;
        entry.Urgent |= urgent;
        if (entry.Dirty)
        {
            if (raised && entry.Node is { } node)
            {
                _normal.Remove(node);
                _urgent.AddLast(node);
            }

            return;
        }

        entry.Dirty = true;
        if (entry.Started is null)
        {
            Enqueue(key, entry);
        }
    }

    void Enqueue(TKey key, Entry entry)
    {
        QueueMetrics.Adds.Add(1);
        entry.Queued = _time.GetTimestamp();
        entry.Node = (entry.Urgent ? _urgent : _normal).AddLast(key);
        if (_waiting.TryDequeue(out var waiter))
        {
            waiter.SetResult(Dequeue());
        }
    }

    TKey? Dequeue()
    {
        var first = _urgent.First ?? _normal.First;
        if (first is null)
        {
            return null;
        }

        if (_urgent.Count > 0 && ++_urgentTurns > TurnsOfUrgentKeys && _normal.First is { } patient)
        {
            first = patient;
        }

        if (first.List == _normal)
        {
            _urgentTurns = 0;
        }

        first.List!.Remove(first);
        var entry = _entries[first.Value];
        entry.Node = null;
        entry.Dirty = false;
        entry.Urgent = false;
        entry.Started = _time.GetTimestamp();
        QueueMetrics.Waits.Record(_time.GetElapsedTime(entry.Queued).TotalSeconds);
        return first.Value;
    }

    sealed class Entry
    {
        /// <summary>Waits, or was added again while it is worked on.</summary>
        public bool Dirty { get; set; }

        public bool Urgent { get; set; }

        /// <summary>When it last began to wait for a worker.</summary>
        public long Queued { get; set; }

        /// <summary>Since when it is worked on; null while it is not.</summary>
        public long? Started { get; set; }

        public LinkedListNode<TKey>? Node { get; set; }
    }
}
