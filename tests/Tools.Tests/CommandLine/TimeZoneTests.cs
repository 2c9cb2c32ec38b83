using System.Security.Cryptography.X509Certificates;
using Slotwise.Testing;

namespace Slotwise.Tools.Tests.CommandLine;

[Trait("Needs", "Linux")]
public sealed class TimeZoneTests
{
    const double HalfAnHour = 1.0 / 48;

    [Theory]
    [InlineData("KST-9", HalfAnHour, "")]
    [InlineData("PST8", HalfAnHour, "")]
    [InlineData("Asia/Seoul", HalfAnHour, "")]
    [InlineData("KST-9", -HalfAnHour / 2, "NotTimeValid")]
    public async Task A_certificate_is_checked_against_the_true_time(string zone, double daysLeft, string error)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var (text, key) = authority.Issue(["127.0.0.1"], HalfAnHour, daysLeft);
        using var certificate = X509Certificate2.CreateFromPem(text, key);
        await using var api = await ApiServer.StartAsync(certificate);
        var root = $"{api.Kubeconfig}.crt";
        await File.WriteAllTextAsync(root, authority.Root);
        await File.WriteAllTextAsync(
            api.Kubeconfig, ApiServer.KubeconfigFor($"{api.Address}\n    certificate-authority: {root}"));

        var result = await SlotwiseProcess.RunAsync(
            new Dictionary<string, string> { ["TZ"] = zone }, "status", "--kubeconfig", api.Kubeconfig);

        Assert.True(result.ExitCode == (error == "" ? 0 : 1), result.Errors);
        Assert.Contains(error, result.Errors);
    }
}
