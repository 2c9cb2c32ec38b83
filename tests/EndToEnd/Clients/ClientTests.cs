using Slotwise.EndToEnd.Access;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Clients;

/// <summary>Two of the client libraries that <c>build/clients.sh</c> installs. They verify the root and the name of every server.</summary>
[Collection(OneAtATime.Name)]
[Trait("Suite", "Secured")]
public sealed class ClientTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string First = "first 'pass\"word' #1";
    const string Second = "zweites Paßwort 2";

    [Theory(Explicit = true)]
    [InlineData("redis-py")]
    [InlineData("ioredis")]
    public async Task No_command_fails_while_password_and_certificate_are_replaced(string library)
    {
        var ns = await CreateNamespaceAsync("clients");
        using var second = new TestAuthority(DateTimeOffset.UtcNow);
        var cluster = ns.Cluster("vault") with { IsSecured = true, Password = First };
        await cluster.ApplyAsync(3, 1, ClientCluster.Resources);
        await cluster.WaitUntilReadyAsync();
        var password = First;
        using var staying = Start();
        var old = new Workload("old", staying);
        await old.BeginAsync();
        var starts = 0;
        await WriteOnAsync();

        var renewed = second.Issue(cluster.Names);
        await cluster.SetCertificateAsync(renewed, second.Root);
        await cluster.WaitUntilShownAsync(renewed.Certificate);
        await WriteOnAsync();

        await cluster.SetPasswordAsync(Second);
        await EventuallyAsync("every server takes the new password", () => FindOtherAsync(cluster, Second, "PONG"));
        await WriteOnAsync();

        password = Second;
        await WriteOnAsync();

        await cluster.ChangeAsync("\"auth\": {\"gracePeriod\": \"0s\"}");
        await EventuallyAsync("no server takes the old password", () => FindOtherAsync(cluster, First, "WRONGPASS"));
        await WriteOnAsync();

        Application Start() =>
            new(ClientLibrary.Named(library), Binding.Create(cluster with { Password = password }, "default"));

        // With the application that stays, and with one that starts now.
        async Task WriteOnAsync()
        {
            using var starting = Start();
            var fresh = new Workload($"new-{++starts}", starting);
            await fresh.BeginAsync();
            foreach (var workload in (Workload[])[old, fresh])
            {
                for (var round = 0; round < 2 * Workload.Tags.Length; round++)
                {
                    await workload.RunRoundAsync();
                    Assert.Empty(workload.Experience.Errors.Concat(workload.Experience.WrongAnswers));
                }
            }
        }
    }

    /// <summary>Another answer of a server to somebody with this password; null where all of them answer so.</summary>
    static async Task<string?> FindOtherAsync(TestCluster cluster, string password, string expected) =>
        (await Task.WhenAll((await cluster.AddressesAsync()).Select(address => (cluster with { Password = password }).CliAsync(["-h", address, "PING"]))))
            .Select(result => result.Errors + result.Output)
            .FirstOrDefault(answer => !answer.Contains(expected, StringComparison.Ordinal));
}
