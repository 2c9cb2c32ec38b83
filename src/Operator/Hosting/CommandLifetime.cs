using Microsoft.Extensions.Hosting;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Replaces the host's console lifetime, which would handle signals too. System.CommandLine handles them for every
/// command, and cancels the token that stops the host.
/// </summary>
sealed class CommandLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
