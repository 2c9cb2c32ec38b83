using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Gateway.Tests;

/// <summary>A client that sends nothing but what a test tells it.</summary>
sealed class Caller(Socket socket) : IDisposable
{
    static readonly TimeSpan Bound = TimeSpan.FromSeconds(25);

    Stream _stream = new NetworkStream(socket, ownsSocket: true);
    StreamReader? _reader;

    public string ServerCertificate => ((X509Certificate2)((SslStream)_stream).RemoteCertificate!).ExportCertificatePem();

    StreamReader Reader => _reader ??= new StreamReader(_stream);

    public static async Task<Caller> ConnectAsync(int port, IPAddress? address = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address ?? IPAddress.Loopback, port);
            return new Caller(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public static async Task<Caller> ConnectWithTlsAsync(int port, string root, ClientCertificate? certificate = null)
    {
        var caller = await ConnectAsync(port);
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(root);
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate?.Certificate);
        var encrypted = new SslStream(caller._stream);
        caller._stream = encrypted;
        await encrypted.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = LoopbackCluster.OutsideHost,
            CertificateChainPolicy = policy,
            ClientCertificateContext = certificate is null
                ? null
                : SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(certificate.Certificate, certificate.Key), chain, offline: true),
        }).WaitAsync(Bound);
        return caller;
    }

    /// <summary>All that a port says to the operator's question; null if it is closed.</summary>
    public static async Task<string?> AskRouteAsync(int port)
    {
        try
        {
            using var caller = await ConnectAsync(port);
            await caller.SendAsync(GatewaySettings.ProbeRequest);
            return await caller.ReadToEndAsync();
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return null;
        }
    }

    /// <summary>One command on a new connection.</summary>
    public static async Task<string?> AskAsync(int port, string command)
    {
        using var caller = await ConnectAsync(port);
        return await caller.AskAsync(command);
    }

    public async Task SendAsync(string text) => await _stream.WriteAsync(Encoding.UTF8.GetBytes(text));

    public async Task<string?> AskAsync(string command)
    {
        try
        {
            await SendAsync($"{command}\r\n");
        }
        catch (IOException)
        {
            return null;
        }

        return await ReadAsync();
    }

    /// <summary>The next line, or the text of a bulk string of one line; null when the connection has ended.</summary>
    public async Task<string?> ReadAsync()
    {
        try
        {
            var line = await Reader.ReadLineAsync().WaitAsync(Bound);
            return line is ['$', not '-', ..] ? await ReadAsync() : line;
        }
        catch (IOException)
        {
            return null;
        }
    }

    public Task<string> ReadToEndAsync() => Reader.ReadToEndAsync().WaitAsync(Bound);

    public void Dispose()
    {
        _reader?.Dispose();
        _stream.Dispose();
    }
}
