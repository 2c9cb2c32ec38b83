namespace Slotwise.Kubernetes.Queues;

/// <summary>
/// A queue like client-go's workqueue. A key is queued at most once and processed by one worker at a time; if it is
/// added meanwhile, it is requeued afterwards. Urgent keys go first, but every eighth dequeue takes the oldest normal
/// key, to prevent starvation.
/// </summary>
public sealed class WorkQueue<TKey> : IDisposable
    where TKey : struct, IComparable<TKey>
{
    const int MaxUrgentInARow = 7;

    readonly TimeProvider _time;
    readonly Lock _lock = new();
    readonly SortedDictionary<TKey, Entry> _entries = [];
    readonly LinkedList<TKey> _urgent = [];
    readonly LinkedList<TKey> _normal = [];
    readonly Queue<TaskCompletionSource<TKey?>> _waiting = new();
    readonly DelayQueue<TKey> _delayed;
    readonly RateLimiter<TKey> _limiter;
    int _urgentInARow;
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

    /// <summary>The longest time that a worker has held its current key; zero if all are idle.</summary>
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

    /// <summary>Adds a key. One that is already queued is only moved ahead, if it has become urgent.</summary>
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

    /// <summary>Adds a key after a delay. The earliest time applies; <see cref="Add"/> does not cancel it.</summary>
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

    /// <summary>Returns the key's failures since the last call of Forget.</summary>
    public int Failures(TKey key)
    {
        lock (_lock)
        {
            return _limiter.Failures(key);
        }
    }

    /// <summary>Dequeues a key, which the caller owns until <see cref="Done"/>; null after a shutdown.</summary>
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

    /// <summary>Drops the queued keys and stops the workers. Busy workers finish their key first.</summary>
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

        if (_urgent.Count > 0 && ++_urgentInARow > MaxUrgentInARow && _normal.First is { } oldestNormal)
        {
            first = oldestNormal;
        }

        if (first.List == _normal)
        {
            _urgentInARow = 0;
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
        /// <summary>Whether the key is queued, or was added again during processing.</summary>
        public bool Dirty { get; set; }

        public bool Urgent { get; set; }

        /// <summary>The timestamp at which the key last entered the queue to wait for a worker.</summary>
        public long Queued { get; set; }

        /// <summary>When processing started; null if no worker has the key.</summary>
        public long? Started { get; set; }

        public LinkedListNode<TKey>? Node { get; set; }
    }
}
