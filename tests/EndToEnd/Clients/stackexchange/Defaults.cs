using StackExchange.Redis;

/// <summary>The cluster's Secret and nothing else. Each line says how many of 30 keys were written.</summary>
static class Defaults
{
    public static async Task WriteAsync()
    {
        var options = new ConfigurationOptions
        {
            EndPoints = { $"{File.ReadAllText("host")}:{File.ReadAllText("port")}" },
            Password = File.ReadAllText("password"),
            Ssl = File.ReadAllText("ssl") == "true",
        };
        if (options.Ssl)
        {
            options.TrustIssuer("ca.crt");
        }

        var database = (await ConnectionMultiplexer.ConnectAsync(options)).GetDatabase();
        while (true)
        {
            Console.WriteLine((await Task.WhenAll(Enumerable.Range(0, 30).Select(SetAsync))).Count(isSet => isSet));
            await Task.Delay(200);
        }

        async Task<bool> SetAsync(int key)
        {
            try
            {
                return await database.StringSetAsync($"k{key}", key);
            }
            catch (Exception error) when (error is RedisException or TimeoutException or ObjectDisposedException)
            {
                await Console.Error.WriteLineAsync(error.Message);
                return false;
            }
        }
    }
}
