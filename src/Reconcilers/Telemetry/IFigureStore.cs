namespace Slotwise.Reconcilers.Telemetry;

/// <summary>Stores each cluster's metrics for export. Several reconciles call it concurrently.</summary>
public interface IFigureStore
{
    ClusterFigures? Find(NamespacedName cluster);

    void Keep(NamespacedName cluster, ClusterFigures figures);

    void Forget(NamespacedName cluster);
}
