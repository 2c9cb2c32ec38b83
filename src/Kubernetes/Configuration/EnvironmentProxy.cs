using System.Net;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// Reads <c>HTTPS_PROXY</c>, <c>HTTP_PROXY</c> and <c>NO_PROXY</c> as Go and kubectl do. .NET supports neither CIDR
/// ranges nor ports in <c>NO_PROXY</c>, and does not apply a domain to its subdomains.
/// </summary>
static class EnvironmentProxy
{
    /// <summary>Returns the proxy that the environment variables set for this API server; null for none.</summary>
    public static IWebProxy? For(Uri server, Func<string, string?> variable)
    {
        var name = server.Scheme == Uri.UriSchemeHttps ? "HTTPS_PROXY" : "HTTP_PROXY";
        if (server.IsLoopback || Read(name) is not { } address || (Read("NO_PROXY") ?? "").Split(',').Any(entry => IsExcepted(server, entry.Trim())))
        {
            return null;
        }

        return Parse(address) ?? throw new KubernetesConfigurationException($"{name} is not an address such as http://10.0.0.1:3128, https://... or socks5://...");

        string? Read(string name) => variable(name) is { Length: > 0 } value ? value : variable(name.ToLowerInvariant()) is { Length: > 0 } lower ? lower : null;
    }

    /// <summary>Returns null for an invalid proxy address. The default scheme is HTTP.</summary>
    public static IWebProxy? Parse(string address)
    {
        if (!address.Contains("://", StringComparison.Ordinal))
        {
            address = "http://" + address;
        }

        if (!Uri.TryCreate(address, UriKind.Absolute, out var proxy) || proxy.Scheme is not ("http" or "https" or "socks5"))
        {
            return null;
        }

        var user = proxy.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToArray();
        return new WebProxy(proxy) { Credentials = user[0].Length == 0 ? null : new NetworkCredential(user[0], user.ElementAtOrDefault(1)) };
    }

    // An entry is *, a range such as 10.0.0.0/8, or an address or domain with an optional port. A domain also matches
    // its subdomains; with a leading dot, it matches only those.
    static bool IsExcepted(Uri server, string entry)
    {
        var address = IPAddress.TryParse(server.IdnHost, out var parsed) ? parsed : null;
        if (IPNetwork.TryParse(entry, out var range))
        {
            return address is not null && range.Contains(address);
        }

        var colon = entry.LastIndexOf(':');
        if (colon > 0 && (entry[colon - 1] == ']' || entry.IndexOf(':', StringComparison.Ordinal) == colon))
        {
            if (entry[(colon + 1)..] != server.Port.ToString(System.Globalization.CultureInfo.InvariantCulture))
            {
                return false;
            }

            entry = entry[..colon];
        }

        if (IPAddress.TryParse(entry, out var excepted))
        {
            return excepted.Equals(address);
        }

        var domain = entry.StartsWith("*.", StringComparison.Ordinal) ? entry[1..] : entry;
        return domain switch
        {
            "" => false,
            "*" => true,
            ['.', ..] => server.IdnHost.EndsWith(domain, StringComparison.OrdinalIgnoreCase),
            _ => server.IdnHost.Equals(domain, StringComparison.OrdinalIgnoreCase) || server.IdnHost.EndsWith("." + domain, StringComparison.OrdinalIgnoreCase),
        };
    }
}
