import redis.clients.jedis.RedisClusterClient;

public final class Start {
    public static void main(String[] arguments) {
        var builder = RedisClusterClient.builder().nodes(Binding.nodes()).clientConfig(Binding.config().build());
        try (var cluster = builder.build()) {
            cluster.set("hello", "world");
        }
    }
}
