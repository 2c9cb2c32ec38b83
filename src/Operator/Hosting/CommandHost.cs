using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Slotwise.Operator.Hosting.Http;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>Builds and runs the generic host of a long-running command: the operator or a gateway.</summary>
static class CommandHost
{
    /// <summary>
    /// Creates a builder with logging, health checks and the given ports. It has no configuration sources, so neither
    /// appsettings.json nor the variables of ASP.NET Core affect the host.
    /// </summary>
    public static IHostBuilder CreateBuilder(LogLevel logLevel, params HttpPort[] ports) => new HostBuilder()
        .ConfigureLogging(logging => LogOutput.Configure(logging, logLevel, isTerminal: !Console.IsOutputRedirected))
        .ConfigureServices(services => services.AddSingleton<IHostLifetime, CommandLifetime>().AddProbes())

        // Each service bounds its own shutdown, and SlotwiseCommand bounds the total.
        .ConfigureHostOptions(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan)
        .UseHttpPorts(ports);

    /// <summary>Starts the host, and reports invalid options and taken ports as errors of the user.</summary>
    public static async Task StartCommandAsync(this IHost host)
    {
        try
        {
            await host.StartAsync();
        }
        catch (OptionsValidationException error)
        {
            throw new UserErrorException(error.Message, error);
        }
        catch (IOException error) when (FindTakenPort(host, error) is { } port)
        {
            throw new UserErrorException(port.InUseMessage, error);
        }
    }

    /// <summary>
    /// Completes when all background services have stopped, or throws as soon as one fails. The host itself throws
    /// only after all other services have stopped.
    /// </summary>
    /// <param name="shutdown">The token that requests the shutdown. After that, cancellation is no failure.</param>
    public static async Task WaitForServicesAsync(this IHost host, CancellationToken shutdown)
    {
        var services = host.Services.GetServices<IHostedService>().OfType<BackgroundService>();
        await foreach (var stopped in Task.WhenEach(services.Select(service => service.ExecuteTask!)))
        {
            if (!(stopped.IsCanceled && shutdown.IsCancellationRequested))
            {
                await stopped;
            }
        }
    }

    /// <summary>Disposes the host with its services, some of which can only be disposed asynchronously.</summary>
    public static ValueTask DisposeAsync(this IHost host) => ((IAsyncDisposable)host).DisposeAsync();

    /// <summary>Finds the port that is in use. Kestrel names the address only in the exception message.</summary>
    static HttpPort? FindTakenPort(IHost host, IOException error) => error.InnerException is AddressInUseException
        ? host.Services.GetServices<HttpPort>()
            .FirstOrDefault(port => error.Message.Contains($":{port.Number}:", StringComparison.Ordinal))
        : null;
}
