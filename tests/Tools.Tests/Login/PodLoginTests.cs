using static Slotwise.Tools.Tests.Login.LoginCase;

namespace Slotwise.Tools.Tests.Login;

/// <summary>
/// In a pod, kubectl and slotwise must make the same choice between kubeconfig and service account. The tests are
/// explicit because a mount namespace needs root.
/// </summary>
[Trait("Needs", "Linux")]
public sealed class PodLoginTests
{
    const string Account = "hosting, Bearer account, in pod";

    static readonly Dictionary<string, (string Login, Action<LoginCase> Arrange)> Cases = new()
    {
        ["without a kubeconfig, the service account applies"] = (Account, c => c.Set("HOME", "/nonexistent")),
        ["the home directory goes before the service account"] = ("east, Bearer t, in shop", c => c
            .Config(context: "namespace: shop")),
        ["a context without a namespace takes the pod's"] = ("east, Bearer t, in pod", c => c.Config()),
        ["a context's default goes before POD_NAMESPACE"] = ("east, Bearer t, in default", c => c
            .Config(context: "namespace: default").Set("POD_NAMESPACE", "variable")),
        ["POD_NAMESPACE goes before the account's"] = ("hosting, Bearer account, in variable", c => c
            .Set("POD_NAMESPACE", "variable")),
        ["an empty namespace file means default"] = ("hosting, Bearer account, in default", c => c
            .Write("account/namespace", "\n")),
        ["without a token, it is no pod"] = ("east, Bearer t, in default", c => File.Delete(
            c.Config().PathOf("account/token"))),
        ["a missing KUBECONFIG file hides the home directory"] = (Account, c => c.Config().Set("KUBECONFIG", "none")),
        ["an empty KUBECONFIG file selects no server"] = (Account, c => c.Write("work/k", "").Set("KUBECONFIG", "k")),
        ["a file without a current context selects no server"] = (Account, c => c
            .Write("work/k", $"clusters: [{{name: c, cluster: {{{c.Cluster()}}}}}]").Pass("--kubeconfig", "k")),
        ["a context may give only the namespace"] = ("hosting, Bearer account, in shop", c => c
            .Write(HomeConfig, "{current-context: c, contexts: [{name: c, context: {namespace: shop}}]}")),
        ["a missing --kubeconfig file is an error"] = (Refused, c => c.Pass("--kubeconfig", "none")),
        ["an unknown --context is an error"] = (Refused, c => c.Pass("--context", "other")),
        ["an unknown current context is an error"] = (Refused, c => c.Write(HomeConfig, "current-context: other")),
    };

    public static TheoryData<string> CaseNames => [.. Cases.Keys];

    [Theory(Explicit = true)]
    [MemberData(nameof(CaseNames))]
    public async Task Both_log_in_alike(string name)
    {
        await using var login = await StartAsync();
        Cases[name].Arrange(login.InPod());

        await login.AssertSameAsync(Cases[name].Login);
    }

    /// <summary>The service account would act with other rights than the context asks for.</summary>
    [Fact(Explicit = true)]
    public async Task Neither_takes_the_service_account_for_a_context_that_impersonates()
    {
        await using var login = await StartAsync();
        login.InPod().Config("as: her", cluster: "");

        await login.AssertLoginsAsync("plain/fallback, user=her, in pod", Refused);
    }
}
