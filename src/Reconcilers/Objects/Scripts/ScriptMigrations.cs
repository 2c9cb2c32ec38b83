using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The changes to stored scripts that cannot wait for a rolling update. They touch only what runs before a server
/// starts, never a probe or a hook.
/// </summary>
public static class ScriptMigrations
{
    /// <summary>The message with which start.sh refuses to run in a pod copied from another namespace.</summary>
    const string CopyGuardMessage = "this pod is a copy of";

    const string Announcement = $"echo \"{PodResolver.HostnameDirective} ";

    /// <summary>
    /// The hash of the only gate.sh (the script that holds back a server's start) that may overwrite the one in an
    /// existing cluster's ConfigMap, as no pod tries it first. After changing gate.sh, enter its new hash here:
    /// GateSituationTests then runs it with the released scripts.
    /// </summary>
    const string TestedGateHash = "3e2731410c2cd844";

    /// <summary>
    /// The hashes of the earlier gate.sh versions that can be replaced with the current one: script formats 2 to 5. The
    /// scripts of format 1 lack functions that the current gate.sh calls.
    /// </summary>
    static readonly string[] ReplaceableGateHashes =
        ["7f4a9fe3bdafe0a5", "6cc73fdfd8ecb1cb", "1b497701c62da3d2", "300dfeda3c3d123c", "1e3f0f8ffa35ddc9"];

    /// <summary>Returns a cluster's pod scripts with the fixes that cannot wait for a rolling update.</summary>
    /// <param name="stored">The scripts in the cluster's ConfigMap, which its pods run.</param>
    /// <param name="own">The scripts of this operator release.</param>
    public static PodScripts Apply(PodScripts stored, PodScripts own) => AddCopyGuard(ReplaceGate(stored, own));

    /// <summary>
    /// Adds the check that keeps a pod copied into another namespace from joining the original cluster.
    /// </summary>
    static PodScripts AddCopyGuard(PodScripts stored)
    {
        var start = stored.Files.GetValueOrDefault(ConfigMaps.StartScript, "");
        if (start.Contains(CopyGuardMessage, StringComparison.Ordinal)
            || start.Split('\n', 2) is not [var first, var rest])
        {
            return stored;
        }

        var guard = ConfigMaps.Scripts.Files[ConfigMaps.StartScript].Split("\n\n")
            .Single(paragraph => paragraph.Contains(CopyGuardMessage, StringComparison.Ordinal));
        return stored.With(ConfigMaps.StartScript, $"{first}\n{guard}\n\n{rest}");
    }

    /// <summary>
    /// Upgrades an old gate.sh, the script that checks a server's peers before it starts. The very next pod must
    /// announce no hostname, or StackExchange.Redis clients lose track of it, so the other pods' gate.sh must recognize
    /// it by node ID. The new script also allows announcing Service addresses without a restart.
    /// </summary>
    static PodScripts ReplaceGate(PodScripts stored, PodScripts own)
    {
        if (!ReplaceableGateHashes.Contains(HashOfGate(stored)) || HashOfGate(own) != TestedGateHash)
        {
            return stored;
        }

        var start = stored.Files.GetValueOrDefault(ConfigMaps.StartScript, "")
            .Replace($"  {Announcement}", $"  ! needs_hostname || {Announcement}", StringComparison.Ordinal)
            .Replace("echo \"cluster-announce-ip $POD_IP\"", "announce_address", StringComparison.Ordinal);
        return stored.With(ConfigMaps.StartScript, start).With(ConfigMaps.GateScript, own.Files[ConfigMaps.GateScript]);
    }

    /// <summary>Identifies a version of the gate.sh script by the first 16 digits of its sha256sum.</summary>
    static string HashOfGate(PodScripts scripts) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(scripts.Files.GetValueOrDefault(ConfigMaps.GateScript, ""))), 0, 8);
}
