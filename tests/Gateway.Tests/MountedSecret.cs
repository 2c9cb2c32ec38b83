using System.Diagnostics;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway.Tests;

/// <summary>The settings as a kubelet mounts them: behind a link to a folder, which it swaps.</summary>
sealed class MountedSecret : IDisposable
{
    readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("slotwise-gateway-");

    public MountedSecret() => File.CreateSymbolicLink(SettingsFile, $"..data/{GatewaySettings.Key}");

    public string SettingsFile => Path.Combine(_directory.FullName, GatewaySettings.Key);

    public async Task WriteAsync(byte[] content)
    {
        var version = _directory.CreateSubdirectory($"..{Guid.NewGuid():N}");
        await File.WriteAllBytesAsync(Path.Combine(version.FullName, GatewaySettings.Key), content);
        var link = Directory.CreateSymbolicLink(Path.Combine(_directory.FullName, "..data_tmp"), version.Name);

        // .NET renames nothing over a link to a folder.
        using var move = Process.Start("mv", ["-T", link.FullName, Path.Combine(_directory.FullName, "..data")]);
        await move.WaitForExitAsync();
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
