namespace Slotwise.Reconcilers.Steps;

/// <summary>Reports an unexpected exception of a watcher, which then continues. It never throws or blocks.</summary>
public delegate void WatcherFaultHandler(NamespacedName cluster, IClusterWatcher watcher, Exception fault);
