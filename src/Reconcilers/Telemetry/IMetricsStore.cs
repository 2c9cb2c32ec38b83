namespace Slotwise.Reconcilers.Telemetry;

/// <summary>Stores each cluster's metrics for export. Several reconciles call it concurrently.</summary>
public interface IMetricsStore
{
    ClusterMetricValues? Find(NamespacedName cluster);

    void Set(NamespacedName cluster, ClusterMetricValues metrics);

    void Forget(NamespacedName cluster);
}
