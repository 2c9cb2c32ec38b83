using System.Security.Cryptography;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The changes to stored scripts that cannot wait for a rolling update. They touch only what runs before a server
/// starts, never a probe or a hook.
/// </summary>
public static class ScriptMigrations
{
    /// <summary>What start.sh says when it refuses to run in a copy from another namespace.</summary>
    const string CopyRefusal = "this pod is a copy of";

    const string Announcement = $"echo \"{NodeNames.HostnameDirective} ";

    /// <summary>
    /// The one gate that may replace a stored gate, as no replica tries it first. After a change of gate.sh, enter its
    /// new hash here: GateSituationTests then runs it beside the released scripts.
    /// </summary>
    const string TestedGate = "d71f888e407de53e";

    /// <summary>The gates of formats 2 to 5. Format 1 lacks functions that today's gate calls.</summary>
    static readonly string[] ReplaceableGates =
        ["7f4a9fe3bdafe0a5", "6cc73fdfd8ecb1cb", "1b497701c62da3d2", "300dfeda3c3d123c", "1e3f0f8ffa35ddc9"];

    /// <param name="stored">The scripts that pods run.</param>
    /// <param name="own">The operator's scripts.</param>
    public static PodScripts Apply(PodScripts stored, PodScripts own) => AddCopyGuard(ReplaceGate(stored, own));

    /// <summary>Without the guard, a pod that a backup tool copies into another namespace joins the original.</summary>
    static PodScripts AddCopyGuard(PodScripts stored)
    {
        var start = stored.Files.GetValueOrDefault(ConfigMaps.StartScript, "");
        if (start.Contains(CopyRefusal, StringComparison.Ordinal) || start.Split('\n', 2) is not [var first, var rest])
        {
            return stored;
        }

        var guard = ConfigMaps.Scripts.Files[ConfigMaps.StartScript].Split("\n\n")
            .Single(paragraph => paragraph.Contains(CopyRefusal, StringComparison.Ordinal));
        return stored.With(ConfigMaps.StartScript, $"{first}\n{guard}\n\n{rest}");
    }

    /// <summary>
    /// The very next pod must announce no hostname, or StackExchange.Redis loses it. So the gates of its siblings have
    /// to know it by its id. The same gate lets servers announce Service addresses without a restart.
    /// </summary>
    static PodScripts ReplaceGate(PodScripts stored, PodScripts own)
    {
        if (!ReplaceableGates.Contains(HashOfGate(stored)) || HashOfGate(own) != TestedGate)
        {
            return stored;
        }

        var start = stored.Files.GetValueOrDefault(ConfigMaps.StartScript, "")
            .Replace($"  {Announcement}", $"  ! needs_hostname || {Announcement}", StringComparison.Ordinal)
            .Replace("echo \"cluster-announce-ip $POD_IP\"", "announce_address", StringComparison.Ordinal);
        return stored.With(ConfigMaps.StartScript, start).With(ConfigMaps.GateScript, own.Files[ConfigMaps.GateScript]);
    }

    /// <summary>The first 16 digits that sha256sum prints.</summary>
    static string HashOfGate(PodScripts scripts) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(scripts.Files.GetValueOrDefault(ConfigMaps.GateScript, ""))), 0, 8);
}
