using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Clients;

/// <summary>A directory with the keys of a binding Secret, as a pod mounts it.</summary>
sealed class Binding
{
    const string StorePassword = "changeit";

    static readonly string[] ClientCertificate = ["tls.crt", "tls.key", "keystore.p12"];

    Binding(TestCluster cluster)
    {
        var root = $"{cluster.Kubernetes.Directory}/bindings-{Guid.NewGuid():N}";
        Folder = Directory.CreateDirectory($"{root}/redis").FullName;
        Variables = new() { ["SERVICE_BINDING_ROOT"] = root, ["STORE_PASSWORD"] = StorePassword };
    }

    public string Folder { get; }

    /// <summary>The environment of a program that uses this binding.</summary>
    public Dictionary<string, string> Variables { get; }

    /// <summary>Copies the Secret that the cluster's status names.</summary>
    public static async Task<Binding> MountAsync(TestCluster cluster)
    {
        var name = (await cluster.GetAsync())["status"]!["binding"]!["name"];
        var secret = await cluster.Kubernetes.ReadAsync($"/api/v1/namespaces/{cluster.Namespace}/secrets/{name}");
        var binding = new Binding(cluster);
        foreach (var (key, value) in secret["data"]!.AsObject())
        {
            await File.WriteAllBytesAsync($"{binding.Folder}/{key}", Convert.FromBase64String((string?)value ?? ""));
        }

        return binding;
    }

    /// <summary>Writes the binding of a secured cluster for any user, password and address.</summary>
    /// <param name="address">HOST:PORT; by default the cluster's Service.</param>
    public static Binding Create(TestCluster cluster, string user, string? address = null)
    {
        address ??= $"{cluster.Host}:{cluster.Port}";
        var binding = new Binding(cluster);
        var colon = address.LastIndexOf(':');
        File.WriteAllText($"{binding.Folder}/host", address[..colon]);
        File.WriteAllText($"{binding.Folder}/port", address[(colon + 1)..]);
        File.WriteAllText($"{binding.Folder}/username", user);
        File.WriteAllText($"{binding.Folder}/password", cluster.Password);
        File.WriteAllText($"{binding.Folder}/ssl", "true");

        // A link shows a CA that is added later, as a mounted Secret does.
        File.CreateSymbolicLink($"{binding.Folder}/ca.crt", $"{cluster.TlsFolder}/ca.crt");
        binding.AddClientCertificate(cluster);
        return binding;
    }

    /// <summary>Converts the cluster's client certificate with the command of docs/clients/jedis.md.</summary>
    public static async Task WriteKeyStoreAsync(TestCluster cluster)
    {
        var script = $"{ClientLibrary.Sources}/jedis/stores.sh";
        var result = await Command.RunAsync(
            "env", ["-C", cluster.TlsFolder, $"STORE_PASSWORD={StorePassword}", "sh", "-e", script]);
        Assert.True(result.ExitCode == 0, result.ToString());
    }

    /// <summary>Adds the files that the projected volume of docs/clients.md adds.</summary>
    public void AddClientCertificate(TestCluster cluster)
    {
        foreach (var file in ClientCertificate.Where(file => File.Exists($"{cluster.TlsFolder}/{file}")))
        {
            File.CreateSymbolicLink($"{Folder}/{file}", $"{cluster.TlsFolder}/{file}");
        }
    }

    public string Read(string key) => File.ReadAllText($"{Folder}/{key}");
}
