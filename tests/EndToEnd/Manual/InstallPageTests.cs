using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Manual;

/// <summary>The pages that install an operator for all namespaces.</summary>
[Collection(Alone.Name)]
public sealed class InstallPageTests(KubernetesFixture kubernetes) : PageTest(kubernetes)
{
    public static TheoryData<string> Pages => FindPages(installOperator: true);

    [Theory]
    [MemberData(nameof(Pages))]
    public async Task A_page_works_as_written(string page)
    {
        Kubernetes.SkipUnlessLocal("a Kubernetes without an operator");
        try
        {
            await RunAsync(page, await CreateEmptyNamespaceAsync("page"));
        }
        finally
        {
            await Command.RunAsync("helm", ["uninstall", "slotwise", "-n", "slotwise-system"]);
            await Kubernetes.KubectlAsync("delete", "namespace", "slotwise-system", "--ignore-not-found");
        }
    }
}
