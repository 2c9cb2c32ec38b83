namespace Slotwise.Redis;

public static class PodPaths
{
    /// <summary>A RedisCluster's servers start with a file in there, which INFO shows as config_file.</summary>
    public const string Run = "/run/slotwise";
}
