using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Hosting;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>
/// Aborts open HTTP connections when the host stops. By default Kestrel waits for them, so any client could delay the
/// exit with an incomplete request.
/// </summary>
sealed class WebServerShutdown(IServer server) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) =>
        server.StopAsync(new CancellationToken(canceled: true));
}
