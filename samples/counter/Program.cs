// Counts once a second in a RedisCluster. All settings come from the cluster's Secret, which deployment.yaml mounts.
using StackExchange.Redis;

var binding = Path.Combine(Environment.GetEnvironmentVariable("SERVICE_BINDING_ROOT") ?? "/bindings", "redis");
string Read(string key) => File.ReadAllText(Path.Combine(binding, key));

var options = new ConfigurationOptions
{
    EndPoints = { $"{Read("host")}:{Read("port")}" },
    Password = Read("password"),
    Ssl = Read("ssl") == "true",
};
if (options.Ssl)
{
    options.TrustIssuer(Path.Combine(binding, "ca.crt"));
}

await using var redis = await ConnectionMultiplexer.ConnectAsync(options);
using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
do
{
    // The kubelet updates the file after a rotation, and the library uses the new password for its next connections.
    options.Password = Read("password");
    try
    {
        Console.WriteLine($"counted to {await redis.GetDatabase().StringIncrementAsync("counter")}");
    }
    catch (Exception error) when (error is RedisException or TimeoutException)
    {
        Console.WriteLine($"could not count: {error.Message}");
    }
}
while (await timer.WaitForNextTickAsync());
