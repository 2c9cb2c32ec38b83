using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;

namespace Slotwise.Operator.Tests.Telemetry;

/// <summary>What a scraper got from /metrics.</summary>
sealed record Scrape(HttpStatusCode? Code, string Text)
{
    [SuppressMessage("Security", "CA5359", Justification = "the operator signs its certificate itself")]
    static readonly HttpClient Http = new(new SocketsHttpHandler { SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true } });

    /// <summary>The values by their series, such as <c>name{label="value"}</c>.</summary>
    public Dictionary<string, double> Values => Text.Split('\n').Where(line => line.Length > 0 && line[0] != '#')
        .ToDictionary(line => line[..line.LastIndexOf(' ')].Replace("{}", "", StringComparison.Ordinal), line => double.Parse(line[line.LastIndexOf(' ')..], CultureInfo.InvariantCulture));

    public override string ToString() => $"{Code}\n{Text}";

    /// <summary>Without a code if nobody answers.</summary>
    public static async Task<Scrape> OfAsync(string scheme, int port, string? token = null, string host = "127.0.0.1")
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{scheme}://{host}:{port}/metrics");
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        try
        {
            using var response = await Http.SendAsync(request);
            return new Scrape(response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException error)
        {
            return new Scrape(null, $"# {error.Message}");
        }
    }
}
