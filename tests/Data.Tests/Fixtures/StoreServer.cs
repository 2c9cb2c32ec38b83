using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Azure.Storage.Blobs;
using Slotwise.Data.Stores;
using Slotwise.Testing;

namespace Slotwise.Data.Tests;

/// <summary>A real store with the bucket "backups". rclone serves TLS.</summary>
sealed class StoreServer : IDisposable
{
    public const string Secret = "c2VjcmV0LW9mLXRoZS1zdG9yZQ==";

    readonly string _folder = Directory.CreateTempSubdirectory("slotwise-server-").FullName;
    readonly string _kind;
    readonly string[] _command;
    Process? _process;

    public StoreServer(string kind, string host = "127.0.0.1")
    {
        _kind = kind;
        var port = FreePort.Find();
        (Scheme, Endpoint) =
            (kind == "azurite" ? "azure" : "s3", $"http{(kind == "rclone" ? "s" : "")}://{host}:{port}");
        Variables = new()
        {
            ["AWS_ENDPOINT_URL"] = Endpoint,
            ["AWS_ACCESS_KEY_ID"] = "tester",
            ["AWS_SECRET_ACCESS_KEY"] = Secret,
            ["AWS_CA_BUNDLE"] = $"{_folder}/tls.crt",
            ["AZURE_STORAGE_CONNECTION_STRING"] =
                $"AccountName=tester;AccountKey={Secret};BlobEndpoint={Endpoint}/tester",
        };
        WriteCertificate(host);
        Directory.CreateDirectory($"{_folder}/data/backups");
        File.WriteAllText($"{_folder}/s3.json", $$"""
            {"identities": [{"name": "tester", "actions": ["Admin", "Read", "Write", "List"],
                "credentials": [{"accessKey": "tester", "secretKey": "{{Secret}}"}]}]}
            """);
        var ports = string.Join(' ', "master volume filer".Split(' ')
            .Select(part => $"-{part}.port={FreePort.Find()} -{part}.port.grpc={FreePort.Find()}"));
        _command = (kind switch
        {
            "rclone" =>
                $"rclone serve s3 data --addr {host}:{port} --auth-key tester,{Secret} --cert tls.crt --key tls.key",
            "azurite" =>
                $"azurite-blob --blobHost {host} --blobPort {port} --location data --disableTelemetry --silent",
            "minio" => $"minio server data --address {host}:{port} --certs-dir certificates",
            _ => $"weed server -dir=data -ip={host} -ip.bind={host} {ports} "
                + "-master.volumeSizeLimitMB=64 -volume.max=50 "
                + $"-s3 -s3.port={port} -s3.port.grpc={FreePort.Find()} -s3.port.iceberg=0 -s3.config=s3.json",
        }).Split(' ');
    }

    public string Scheme { get; }

    public string Endpoint { get; }

    public Dictionary<string, string> Variables { get; }

    string Programs => _kind == "azurite"
        ? $"{Downloads.FolderOf("azurite")}/node_modules/.bin:{Downloads.FolderOf("nodejs")}/bin"
        : $"{Downloads.FolderOf(_kind)}/bin";

    public IStore Open(string bucket = "backups", string prefix = "a b/ü+%41") =>
        new StoreAddress($"{Scheme}://{bucket}/{prefix}") { Environment = Variables.GetValueOrDefault }.Open();

    public async Task StartAsync()
    {
        // The shell ends the store when this process ends, however it ends.
        _process = Process.Start(new ProcessStartInfo(
            "sh", ["-c", "\"$@\" > log 2>&1 & read -r _; kill -9 $!; wait", "sh", .. _command])
        {
            WorkingDirectory = _folder,
            RedirectStandardInput = true,
            Environment =
            {
                ["PATH"] = Programs,
                ["AZURITE_ACCOUNTS"] = $"tester:{Secret}",
                ["MINIO_ROOT_USER"] = "tester",
                ["MINIO_ROOT_PASSWORD"] = Secret,
                ["MINIO_BROWSER"] = "off",
                ["MINIO_UPDATE"] = "off",
                ["AWS_EC2_METADATA_DISABLED"] = "true",
            },
        });
        for (var waited = Stopwatch.StartNew(); await Record.ExceptionAsync(PrepareAsync) is { } error;)
        {
            await Task.Delay(500);
            Assert.True(waited.Elapsed.TotalMinutes < 3, $"{error.Message}\n{File.ReadAllText($"{_folder}/log")}");
        }
    }

    /// <summary>Starts rclone again with another certificate, and with this access key alone.</summary>
    public Task RotateAsync(string accessKey)
    {
        Kill();
        _command[Array.IndexOf(_command, "--auth-key") + 1] = $"{accessKey},{Secret}";
        Variables["AWS_ACCESS_KEY_ID"] = accessKey;
        WriteCertificate(new Uri(Endpoint).Host);
        return StartAsync();
    }

    public void Kill()
    {
        _process?.StandardInput.Close();
        _process?.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        Directory.Delete(_folder, recursive: true);
    }

    async Task PrepareAsync()
    {
        if (Scheme == "azure")
        {
            var options = new BlobClientOptions(BlobClientOptions.ServiceVersion.V2023_11_03);
            await new BlobContainerClient(Variables["AZURE_STORAGE_CONNECTION_STRING"], "backups", options)
                .CreateIfNotExistsAsync();
        }

        // SeaweedFS makes a bucket for an administrator who writes to it.
        using var store = Open(prefix: "");
        store.Write("ready", 1, file => file.WriteByte(1), default);
    }

    void WriteCertificate(string host)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) =
            (new CertificateRequest("CN=store", key, new("SHA256")), new SubjectAlternativeNameBuilder());
        names.AddIpAddress(IPAddress.Parse(host));
        request.CertificateExtensions.Add(names.Build());
        using var own = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText($"{_folder}/tls.crt", own.ExportCertificatePem());
        File.WriteAllText($"{_folder}/tls.key", key.ExportPkcs8PrivateKeyPem());
    }
}
