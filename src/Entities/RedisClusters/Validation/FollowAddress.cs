using System.Globalization;
using System.Text.RegularExpressions;

namespace Slotwise.Entities.Validation;

/// <summary>The parsed <c>spec.follow.address</c>, which is HOST:PORT or a URL.</summary>
/// <param name="Server">The host and the port as they were written.</param>
public sealed partial record FollowAddress(string Server, string Host, int Port, bool HasTls, int? Database)
{
    /// <summary>Returns null for an invalid address, or one with credentials or options.</summary>
    public static FollowAddress? Parse(string? address)
    {
        var url = Url().Match(address ?? "");
        var server = url.Success ? url.Groups["server"].Value : address ?? "";
        var colon = server.LastIndexOf(':') > server.LastIndexOf(']') ? server.LastIndexOf(':') : server.Length;
        var kind = Uri.CheckHostName(server[..colon]);
        var port = colon == server.Length ? 6379 : Number(server[(colon + 1)..]);
        if (kind == UriHostNameType.Unknown || (kind == UriHostNameType.IPv6 && server[0] != '[')
            || port is not (> 0 and <= ushort.MaxValue))
        {
            return null;
        }

        var host = server[..colon].Trim('[', ']');
        return new(server, host, port.Value, url.Groups["tls"].Success, Number(url.Groups["database"].Value));
    }

    /// <summary>Whether an address must be hidden entirely, as a password in it may have any character.</summary>
    public static bool MayHoldPassword(string address) =>
        Parse(address) is null && !WithoutCredentials().IsMatch(address);

    static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    [GeneratedRegex(@"^(?i:(redis|valkey)(?<tls>s)?)://(?<server>[^/]*)(/(?<database>[0-9]{0,9}))?\z")]
    private static partial Regex Url();

    [GeneratedRegex(@"^([a-z]+://)?[\w.-]*(:[0-9a-f]{0,5})*(/-?[0-9]*)?\z")]
    private static partial Regex WithoutCredentials();
}
