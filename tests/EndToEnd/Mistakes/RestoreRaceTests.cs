using Slotwise.EndToEnd.Clusters;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Models;

namespace Slotwise.EndToEnd.Mistakes;

public sealed class RestoreRaceTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Fact]
    public async Task A_field_can_be_removed_from_an_object_that_was_restored_right_before_its_first_apply()
    {
        var ns = await CreateEmptyNamespaceAsync("race");
        using var api = new KubernetesApi(Kubernetes.Configuration, TimeProvider.System);
        var applier = new ObjectApplier(api);
        await ns.KubectlAsync("create", "configmap", "restored", "--from-literal=stays=1", "--from-literal=goes=1");
        await ns.KubectlAsync("label", "configmap/restored", "velero.io/restore-name=first");

        var first = await applier.ApplyIfChangedAsync(With("stays", "goes"), live: null, default);
        var second = await applier.ApplyIfChangedAsync(With("stays"), first.Object, default);

        Assert.Equal(["stays"], second.Object.Data!.Keys);

        V1ConfigMap With(params string[] keys) => new()
        {
            Metadata = new() { Name = "restored", NamespaceProperty = ns.Name },
            Data = keys.ToDictionary(key => key, _ => "1"),
        };
    }
}
