namespace Slotwise.Reconcilers.Telemetry;

/// <summary>Keeps the figures of every cluster for whoever exports them. Several passes call it at once.</summary>
public interface IFigureStore
{
    ClusterFigures? Find(NamespacedName cluster);

    void Keep(NamespacedName cluster, ClusterFigures figures);

    void Forget(NamespacedName cluster);
}
