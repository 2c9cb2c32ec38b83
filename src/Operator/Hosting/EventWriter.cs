using Microsoft.Extensions.Hosting;
using Slotwise.Kubernetes.Events;

namespace Slotwise.Operator.Hosting;

/// <summary>Sends recorded events to the API server, and flushes the remaining ones when the host stops.</summary>
sealed class EventWriter(EventRecorder events) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => events.RunAsync(stoppingToken);
}
