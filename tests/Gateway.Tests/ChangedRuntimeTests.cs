using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Slotwise.Testing;

namespace Slotwise.Gateway.Tests;

/// <summary>
/// The program on a copy of .NET in which a private field has another name. With SLOTWISE_NATIVE, that is a copy of the
/// native program, which has its runtime inside.
/// </summary>
public sealed class ChangedRuntimeTests : IDisposable
{
    static readonly string? Native = Environment.GetEnvironmentVariable("SLOTWISE_NATIVE");
    static readonly string Program = Native ?? Path.Combine(AppContext.BaseDirectory, "slotwise");

    readonly DirectoryInfo _copy = Directory.CreateTempSubdirectory("slotwise-runtime-");

    [Theory]
    [InlineData("ED25519")]
    [InlineData("RSA-PSS")]
    public async Task A_key_that_needs_the_field_is_refused_with_the_remedy(string algorithm)
    {
        using var files = Issue(algorithm);
        await using var cluster = await LoopbackCluster.StartAsync(1);
        using var gateway = new GatewayProcess(await RenameFieldAsync(), cluster, files);

        var line = await gateway.ReadUntilAsync("its certificate cannot be used");

        Assert.Contains("Ed25519 and RSA-PSS keys do not work on .NET", line);
        Assert.Contains("field CertificateHandle", line);
        Assert.Contains("use an RSA or ECDSA key", line);
    }

    [Theory]
    [InlineData("ED25519", false)]
    [InlineData("RSA", true)]
    public async Task Otherwise_clients_are_shown_the_certificate(string algorithm, bool isRenamed)
    {
        using var files = Issue(algorithm);
        await using var cluster = await LoopbackCluster.StartAsync(1);
        using var gateway = new GatewayProcess(isRenamed ? await RenameFieldAsync() : new(Program), cluster, files);
        var port = cluster.Settings.Routes[0].ListenPort;
        await Eventually.HoldsAsync(async () => await Caller.AskRouteAsync(port) is not null, "the gateway listens");

        using var client = await Caller.ConnectWithTlsAsync(port, files["root.crt"]);

        Assert.Equal(files["tls.crt"].Trim(), client.ServerCertificate);
    }

    public void Dispose() => _copy.Delete(recursive: true);

    static OpenSslFiles Issue(string algorithm) =>
        new([LoopbackCluster.OutsideHost], $"authority root; key tls {algorithm}; leaf tls root");

    // Names of members are stored as UTF-8, and the text by which the program asks for one as UTF-16.
    static void RenameFieldIn(string file)
    {
        var bytes = File.ReadAllBytes(file);
        var at = bytes.AsSpan().IndexOf("CertificateHandle"u8);
        Assert.True(at >= 0 && at == bytes.AsSpan().LastIndexOf("CertificateHandle"u8), $"{file} has the name once");
        bytes[at] = (byte)'Z';
        File.WriteAllBytes(file, bytes);
    }

    async Task<ProcessStartInfo> RenameFieldAsync()
    {
        if (Native is not null)
        {
            var program = Path.Combine(_copy.FullName, "slotwise");
            File.Copy(Native, program);
            RenameFieldIn(program);
            return new(program);
        }

        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        var root = Path.GetFullPath("../../..", runtime);
        using var copying = Process.Start("cp", ["-RL", $"{root}/host", $"{root}/shared", _copy.FullName]);
        await copying.WaitForExitAsync();
        RenameFieldIn(Path.Combine(_copy.FullName, Path.GetRelativePath(root, runtime), "System.Net.Security.dll"));
        var variable = $"DOTNET_ROOT_{RuntimeInformation.ProcessArchitecture}".ToUpperInvariant();
        return new(Program) { Environment = { [variable] = _copy.FullName } };
    }

    sealed class GatewayProcess : IDisposable
    {
        readonly Process _process;

        public GatewayProcess(ProcessStartInfo start, LoopbackCluster cluster, OpenSslFiles files)
        {
            var tls = cluster.IssueTls() with { Certificate = files["tls.crt"], Key = files["tls.key"] };
            var settings = cluster.Write(Encoding.UTF8.GetString((cluster.Settings with { Tls = tls }).ToJson()));
            start.Arguments = $"gateway --settings \"{settings}\" --seed {cluster[0].Ip} --health-port 0";
            start.RedirectStandardOutput = true;
            _process = Process.Start(start)!;
        }

        /// <summary>The first line of the log with these words; the whole log if the gateway ends before.</summary>
        public async Task<string> ReadUntilAsync(string words)
        {
            var log = new StringBuilder();
            while (await _process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromSeconds(60)) is { } line)
            {
                if (line.Contains(words, StringComparison.Ordinal))
                {
                    return line;
                }

                log.AppendLine(line);
            }

            return log.ToString();
        }

        public void Dispose()
        {
            _process.Kill();
            _process.WaitForExit();
            _process.Dispose();
        }
    }
}
