using System.Text;
using Slotwise.Data.Stores;

namespace Slotwise.Tools.Backups;

/// <summary>Reads the store's Secrets in the archiver's pod. The kubelet updates files, but not variables.</summary>
static class StoreSecrets
{
    public static IStore OpenStore(BackupStore store)
    {
        var logins = JobObjects.CredentialVariables(store).ToList();
        var address = JobStores.AddressOf(store, name => logins.Exists(login => login.Name == name)
            ? ReadVariable(name)
            : Environment.GetEnvironmentVariable(name));
        return new ReopeningStore(address.Open, () => ReadLogin(store, logins));
    }

    /// <summary>Reads the mounted backup encryption key, to detect its rotation. Null if there is none.</summary>
    public static string? ReadKey() =>
        Read(JobObjects.KeyFile, Encoding.Latin1)?.TrimEnd('\r', '\n') is { Length: > 0 } key ? key : null;

    /// <summary>
    /// Joins the store's credentials into one string, to detect changes. Returns null if a part is missing, as while a
    /// Secret is being recreated.
    /// </summary>
    static string? ReadLogin(BackupStore store, List<V1EnvVar> logins)
    {
        var parts = logins.ConvertAll(login =>
            ReadVariable(login.Name) ?? (login.ValueFrom!.SecretKeyRef!.Optional == true ? "" : null));
        parts.Add(store.S3?.CaSecret is null ? "" : Read(JobObjects.RootsFile, Encoding.UTF8));
        return parts.Contains(null) ? null : string.Join('\0', parts);
    }

    static string? ReadVariable(string name) => Read($"{ArchiverObjects.LoginDirectory}/{name}", Encoding.UTF8);

    static string? Read(string path, Encoding encoding)
    {
        try
        {
            return File.Exists(path) ? encoding.GetString(File.ReadAllBytes(path)) : null;
        }
        catch (IOException)
        {
            // The kubelet is updating the mounted Secret's files, so treat this one as missing for now.
            return null;
        }
    }
}
