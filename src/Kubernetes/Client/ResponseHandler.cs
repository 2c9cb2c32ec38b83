using System.Net;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// Measures every request, and turns an error response into a <see cref="KubernetesApiException"/>. The library would
/// wait for an error's body without a timeout, and loses the status of a rejected WebSocket.
/// </summary>
sealed class ResponseHandler(Uri server, TimeProvider time) : DelegatingHandler
{
    readonly int _basePathLength = server.AbsolutePath.TrimEnd('/').Length;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.PathAndQuery[_basePathLength..];
        using var telemetry = new RequestTelemetry(request.Method, path, time);
        var response = await base.SendAsync(request, cancellationToken);
        telemetry.Code = response.StatusCode;
        var isUpgrade = request.Headers.Upgrade.Count > 0;
        if (isUpgrade ? response.StatusCode == HttpStatusCode.SwitchingProtocols : response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            if (response.IsSuccessStatusCode)
            {
                throw new IOException("the WebSocket upgrade was ignored, probably by a proxy");
            }

            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            throw StatusReader.Read(
                response.StatusCode, response.Headers, body, $"{request.Method} {path}", time.GetUtcNow());
        }
    }
}
