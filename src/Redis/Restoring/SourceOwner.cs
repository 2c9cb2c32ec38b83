using System.Security.Cryptography;

namespace Slotwise.Redis;

/// <summary>How the id of a backup or of an archived second names the cluster that has made it.</summary>
public static class SourceOwner
{
    public static string LineageOf(string identity) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 5);

    /// <summary>False also for an earlier cluster of the same name, and for plain files.</summary>
    public static bool HasMade(string id, string identity, DateTimeOffset createdAt) =>
        id.Split('-').Contains($"{LineageOf(identity)}{createdAt.ToUnixTimeSeconds():x8}");
}
