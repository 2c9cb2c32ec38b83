using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Configuration;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.LeaderElection;
using Slotwise.Kubernetes.Models;
using Slotwise.Operator.Telemetry;
using Slotwise.Reconcilers.State;

namespace Slotwise.Operator.Hosting;

/// <summary>The operator's composition root. Controllers and rules do not know the container.</summary>
static class OperatorServices
{
    const string Name = "slotwise";

    /// <summary>The key of a separate API client, so that lease renewals never queue behind slow writes.</summary>
    const string LeaseClient = "lease";

    /// <summary>Identifies this process in the lease and in events. A restarted container gets a new value.</summary>
    static readonly string Identity =
        $"{Environment.MachineName}_{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    public static void AddOperator(this IServiceCollection services, OperatorOptions options)
    {
        services.AddParsedOptions(options).ValidateOnStart();
        services.AddSingleton<IValidateOptions<OperatorOptions>, OperatorOptionsValidator>();
        services.AddSingleton<OperatorLog>();

        services.AddSingleton(options.Kubernetes);
        services.AddSingleton(CreateApi);
        services.AddSingleton<ApiDiscovery>();
        services.AddSingleton(CreateRecorder);
        if (options.LeaderElect)
        {
            services.AddKeyedSingleton(LeaseClient, (provider, _) => CreateApi(provider));
            services.AddSingleton(provider => CreateElector(provider, options));
        }

        var isScraped = options.MetricsPort > 0;
        if (OperatorTelemetry.HasReader(isScraped))
        {
            services.AddSingleton(provider =>
                new OperatorTelemetry(isScraped, provider.GetRequiredService<TimeProvider>()));
            services.AddSingleton(provider => new ScraperAuthorizer(
                provider.GetRequiredService<KubernetesApi>(), provider.GetRequiredService<TimeProvider>()));
        }

        services.AddSingleton(_ =>
            new RedisConnectionPool(new() { Name = ReadOnlyMarker.OperatorClientName, IsEvictionExempt = true }));
        services.AddSingleton<RouteChecks>();
        services.AddSingleton(OperatorLoops.AllKinds);
        services.AddSingleton<Func<OperatorEnvironment, KindServices>>(provider =>
            environment => CreateKindServices(provider, options, environment));

        // Hosted services stop in reverse order, so the events of the last reconciles are still written.
        services.AddHostedService<IdleHeapTrimmer>();
        services.AddHostedService<EventWriter>();
        services.AddHostedService<OperatorLoops>();
    }

    static KubernetesApi CreateApi(IServiceProvider provider) => new(
        provider.GetRequiredService<KubernetesConfiguration>(),
        provider.GetRequiredService<TimeProvider>(),
        provider.GetRequiredService<ILogger<KubernetesApi>>());

    static EventRecorder CreateRecorder(IServiceProvider provider) => new(
        provider.GetRequiredService<KubernetesApi>(),
        Name,
        Identity,
        provider.GetRequiredService<TimeProvider>(),
        provider.GetRequiredService<ILogger<EventRecorder>>());

    static LeaderElector CreateElector(IServiceProvider provider, OperatorOptions options) => new(
        provider.GetRequiredKeyedService<KubernetesApi>(LeaseClient),
        new NamespacedName(options.LeaderElectionNamespace, Name),
        Identity,
        provider.GetRequiredService<TimeProvider>(),
        Random.Shared,
        provider.GetRequiredService<ILogger<LeaderElector>>());

    static KindServices CreateKindServices(
        IServiceProvider provider, OperatorOptions options, OperatorEnvironment environment) =>
        new(
            options,
            environment,
            provider.GetRequiredService<KubernetesApi>(),
            provider.GetRequiredService<RedisConnectionPool>(),
            provider.GetRequiredService<RouteChecks>(),
            provider.GetRequiredService<EventRecorder>(),
            provider.GetService<OperatorTelemetry>(),
            provider.GetRequiredService<ILoggerFactory>(),
            provider.GetRequiredService<TimeProvider>());
}
