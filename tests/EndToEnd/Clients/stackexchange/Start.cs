using StackExchange.Redis;

static class Start
{
    public static async Task WriteAsync()
    {
        var binding = $"{Environment.GetEnvironmentVariable("SERVICE_BINDING_ROOT") ?? "/bindings"}/redis";
        string Read(string key) => File.ReadAllText($"{binding}/{key}");
        var options = ConfigurationOptions.Parse($"{Read("host")}:{Read("port")},ssl={Read("ssl")}");
        (options.User, options.Password) = (Read("username"), Read("password"));
        if (options.Ssl)
        {
            options.TrustIssuer($"{binding}/ca.crt");
            if (File.Exists($"{binding}/tls.crt"))
            {
                options.SetUserPemCertificate($"{binding}/tls.crt", $"{binding}/tls.key");
            }
        }

        await using var redis = await ConnectionMultiplexer.ConnectAsync(options);
        await redis.GetDatabase().StringSetAsync("hello", "world");
    }
}
