using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Tests.Steps;

public sealed partial class StepLabelTests
{
    [Theory]
    [InlineData("orders", "orders-12-1", "pod=orders-12-1 shard=12")]
    [InlineData("orders", "orders-12", "shard=12")]
    [InlineData("orders", "data-orders-2-0", "pod=orders-2-0 shard=2")]
    [InlineData("orders", "orders-2-0-address", "pod=orders-2-0 shard=2")]
    [InlineData("orders", "orders-2-0-external", "pod=orders-2-0 shard=2")]
    [InlineData("orders", "orders-2-0 data-orders-2-0", "pod=orders-2-0 shard=2")]
    [InlineData("orders", "orders-2-0 orders-2-1", "shard=2")]
    [InlineData("orders", "orders-1-0 orders-2-0", "")]
    [InlineData("orders", "", "")]
    [InlineData("orders", "orders-config", "")]
    [InlineData("orders", "orders-gateway-24567-24567", "")]
    [InlineData("orders", "orders-20260101-0300", "")]
    [InlineData("orders-1", "orders-1", "")]
    [InlineData("orders-1", "orders-1-0", "shard=0")]
    [InlineData("data", "data-data-3-1", "pod=data-3-1 shard=3")]
    public void A_scope_has_the_pod_and_the_shard_that_all_targets_share(string cluster, string targets, string fields)
    {
        var logger = new ScopeLogger();
        var label = new StepLabel("test", targets.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        logger.BeginStepScope(new NamespacedName("shop", cluster), label);

        Assert.Equal($"step=test namespace=shop name={cluster} {fields}".TrimEnd(), logger.Fields);
    }

    /// <summary>Users filter logs by these names, so a changed name must not go unnoticed.</summary>
    [Fact]
    public void Every_step_has_a_name_of_its_own_that_the_manual_lists()
    {
        var source = Path.Combine(Repository.Root, "src", "Reconcilers");
        var names =
            from file in Directory.GetFiles(source, "*.cs", SearchOption.AllDirectories)
            from Match name in DeclaredName().Matches(File.ReadAllText(file))
            select name.Groups[1].Value;
        var table = Repository.Read("docs/metrics.md").Split("### Step names")[1].Split("\n#")[0];
        var listed = ListedName().Matches(table).Select(name => name.Groups[1].Value);

        Assert.Equal(listed.Distinct().Order(StringComparer.Ordinal), names.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex("""(?:StepLabel Label =>\s+new\(|(?:FenceChange\.\w+|_) => (?="[a-z-]*fence))"([a-z-]+)""")]
    private static partial Regex DeclaredName();

    [GeneratedRegex("`([a-z-]+)`")]
    private static partial Regex ListedName();

    sealed class ScopeLogger : ILogger
    {
        public string Fields { get; private set; } = "";

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull
        {
            var fields = (IEnumerable<KeyValuePair<string, object>>)state;
            Fields = string.Join(' ', fields.Select(field => $"{field.Key}={field.Value}"));
            return null;
        }

        public bool IsEnabled(LogLevel logLevel) => false;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
        }
    }
}
