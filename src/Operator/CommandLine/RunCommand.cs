using System.Globalization;
using Microsoft.Extensions.Logging;
using Slotwise.Entities.Defaults;
using Slotwise.Operator.Hosting;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.CommandLine;

/// <summary><c>slotwise run</c>: the operator.</summary>
static class RunCommand
{
    const string LogLevelVariable = "SLOTWISE_LOG_LEVEL";
    const string MetricsPortVariable = "SLOTWISE_METRICS_PORT";
    const string MetricsAuthenticationVariable = "SLOTWISE_METRICS_AUTHENTICATION";

    static readonly string[] LogLevels = ["trace", "debug", "information", "warning", "error"];

    public static Command Build()
    {
        var kubernetes = new KubernetesOptions();
        var namespaces = new Option<string[]>("--namespace", "-n")
        {
            Description =
                "Manage only the clusters in this namespace; may be given several times [default: all namespaces]",
            HelpName = "NAMESPACE",
            DefaultValueFactory = _ => [],
        };
        var leaderElect = new Option<bool>("--leader-elect")
        {
            Description = "Enable leader election, so that several replicas can run",
        };
        var leaseNamespace = new Option<string?>("--leader-election-namespace")
        {
            Description = "The Lease's namespace [default: the namespace of the pod, or of the kubeconfig's context]",
            HelpName = "NAMESPACE",
        };
        var healthPort = new Option<int>("--health-port")
        {
            Description = "The port of /healthz and /readyz; 0 for none",
            HelpName = "PORT",
            DefaultValueFactory = _ => 8081,
        }.Within(0, 65535);
        var metricsPort = new Option<int>("--metrics-port")
        {
            Description = $"The port of /metrics; 0 for none, which is the default. Or set {MetricsPortVariable}",
            HelpName = "PORT",
        }.Within(0, 65535);
        var metricsAuthentication = new Option<bool?>("--metrics-authentication")
        {
            Description = "true (default): HTTPS, with a token that the API server authorizes. "
                + $"false: plain HTTP, no authentication. Or set {MetricsAuthenticationVariable}",
            HelpName = "true|false",
        };
        var logLevel = new Option<string>("--log-level")
        {
            Description = $"The minimum level of log messages. Or set {LogLevelVariable}",
            DefaultValueFactory = _ => Environment.GetEnvironmentVariable(LogLevelVariable) is { Length: > 0 } level ? level.ToLowerInvariant() : "information",
        };
        logLevel.AcceptOnlyFromAmong(LogLevels);
        var defaults = new Option<string?>(ClusterDefaults.Option)
        {
            Description = "A partial RedisCluster spec that overrides the defaults of new clusters",
            HelpName = "JSON",
        };

        var command = new Command("run", "Runs the operator")
        {
            namespaces, defaults, leaderElect, leaseNamespace, healthPort, metricsPort, metricsAuthentication, logLevel,
        };
        kubernetes.AddTo(command);
        command.SetAction((result, cancellationToken) =>
        {
            var clusterDefaults = ClusterDefaults.Parse(result.GetValue(defaults) ?? "{}", out var errors)
                ?? throw new UserErrorException(string.Join("; ", errors));
            var configuration = kubernetes.Load(result);
            return OperatorHost.RunAsync(
                new OperatorOptions
                {
                    Kubernetes = configuration,
                    Namespaces = [.. result.GetRequiredValue(namespaces).Distinct().Order(StringComparer.Ordinal)],
                    ClusterDefaults = clusterDefaults,
                    LeaderElect = result.GetValue(leaderElect),
                    LeaderElectionNamespace = result.GetValue(leaseNamespace) ?? configuration.Namespace,
                    HealthPort = result.GetValue(healthPort),
                    MetricsPort = result.GetResult(metricsPort) is { Implicit: false } ? result.GetValue(metricsPort) : ReadMetricsPort(),
                    AuthenticatesScrapers = result.GetValue(metricsAuthentication) ?? ReadMetricsAuthentication(),
                    LogLevel = ParseLogLevel(result.GetRequiredValue(logLevel)),
                },
                cancellationToken);
        });
        return command;
    }

    static int ReadMetricsPort() => Environment.GetEnvironmentVariable(MetricsPortVariable) switch
    {
        null or "" => 0,
        var text when ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) => port,
        var text => throw new UserErrorException($"{MetricsPortVariable}={text}: must be 0 to 65535"),
    };

    static bool ReadMetricsAuthentication() => Environment.GetEnvironmentVariable(MetricsAuthenticationVariable) switch
    {
        null or "" or "true" => true,
        "false" => false,
        var text => throw new UserErrorException($"{MetricsAuthenticationVariable}={text}: must be true or false"),
    };

    static LogLevel ParseLogLevel(string text) => LogLevels.Contains(text)
        ? Enum.Parse<LogLevel>(text, ignoreCase: true)
        : throw new UserErrorException($"{LogLevelVariable}={text}: must be one of {string.Join(", ", LogLevels)}");
}
