using Microsoft.AspNetCore.Builder;

namespace Slotwise.Operator.Hosting.Http;

/// <summary>A port of the host's web server, with the requests that it answers.</summary>
/// <param name="Number">The port on all addresses, or 0 if it is turned off.</param>
/// <param name="Option">The command-line option that sets the port.</param>
/// <param name="Configure">Builds the request pipeline of this port.</param>
sealed record HttpPort(int Number, string Option, Action<IApplicationBuilder> Configure)
{
    /// <summary>Whether the port serves HTTPS with a self-signed certificate, instead of plain HTTP.</summary>
    public bool UsesTls { get; init; }

    public string InUseMessage => $"port {Number} is taken; give another one with {Option}, or 0 for none";
}
