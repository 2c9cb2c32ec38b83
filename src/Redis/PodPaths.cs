namespace Slotwise.Redis;

public static class PodPaths
{
    /// <summary>The directory of a RedisCluster server's configuration file, which INFO shows in config_file.</summary>
    public const string Run = "/run/slotwise";
}
