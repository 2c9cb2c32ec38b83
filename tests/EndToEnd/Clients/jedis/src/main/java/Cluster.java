import java.io.File;
import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import redis.clients.jedis.*;
import redis.clients.jedis.exceptions.*;
import redis.clients.jedis.util.JedisClusterCRC16;

final class Cluster {
    static {
        // A new pod has its old name and a new address. Set these before the first look-up.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    static final String PASSING = "(EXECABORT .*: )?(TRYAGAIN|CLUSTERDOWN|LOADING|MASTERDOWN|NOREPLICAS|MOVED) .*";
    static final char[] STORE_PASSWORD = System.getenv("STORE_PASSWORD").toCharArray();
    static final ClusterCommandObjects COMMANDS = new ClusterCommandObjects(RedisProtocol.RESP2);
    static final RedisClusterClient CLIENT = RedisClusterClient.builder()
        .nodes(Set.of(new HostAndPort(System.getenv("REDIS_HOST"), Integer.parseInt(System.getenv("REDIS_PORT")))))
        .clientConfig(DefaultJedisClientConfig.builder()
            .user(System.getenv("REDIS_USER"))
            .password(System.getenv("REDIS_PASSWORD"))
            .sslOptions(SslOptions.builder()
                .truststore(new File("truststore.p12"), STORE_PASSWORD)
                .keystore(new File("keystore.p12"), STORE_PASSWORD)
                .build())
            .connectionTimeoutMillis(2000)
            .socketTimeoutMillis(5000)
            .readOnlyForRedisClusterReplicas()
            .build())
        .poolConfig(pool())
        .maxTotalRetriesDuration(Duration.ofSeconds(2)) // its pauses are a share of this
        .topologyRefreshPeriod(Duration.ofSeconds(5))
        .build();

    static ConnectionPoolConfig pool() {
        var pool = new ConnectionPoolConfig();
        pool.setMaxTotal(64); // for each server; every subscription keeps one
        return pool;
    }

    /** Every command goes through this: {@code patiently(() -> CLIENT.get(key))}. */
    static <T> T patiently(Supplier<T> command) {
        var deadline = Instant.now().plusSeconds(60);
        while (true) {
            try {
                return command.get();
            } catch (JedisException error) {
                var causes = error.getSuppressed(); // why a transaction was discarded
                var passes = !(error instanceof JedisDataException)
                    || (causes.length > 0 ? causes[0] : error).getMessage().matches(PASSING);
                if (!passes || Instant.now().isAfter(deadline)) {
                    throw error;
                }
                LockSupport.parkNanos(100_000_000);
            }
        }
    }

    static String getFromReplica(String key) {
        try {
            return CLIENT.executeCommandToReplica(COMMANDS.get(key));
        } catch (JedisException error) {
            return patiently(() -> CLIENT.get(key));
        }
    }

    static Object runScript(String script, String sha1, List<String> keys) {
        try {
            return patiently(() -> CLIENT.evalsha(sha1, keys, List.of()));
        } catch (JedisNoScriptException unknown) {
            return patiently(() -> CLIENT.eval(script, keys, List.of()));
        }
    }

    /** Calls fill for every try, and returns the replies. All keys must be in the slot of this key. */
    static List<Object> transact(String key, Consumer<Transaction> fill) {
        return patiently(() -> {
            var connection = CLIENT.getConnectionFromSlot(JedisClusterCRC16.getSlot(key));
            try (connection; var transaction = new Transaction(connection)) {
                fill.accept(transaction);
                return transaction.exec();
            } catch (JedisConnectionException error) {
                throw new IllegalStateException("the transaction may have been applied", error);
            }
        });
    }

    /** Never returns, so give it a thread. */
    static void listen(String channel, Consumer<String> handle) {
        while (true) {
            try {
                // Returns when the slot has moved.
                CLIENT.ssubscribe(new JedisShardedPubSub() {
                    @Override
                    public void onSMessage(String from, String message) {
                        handle.accept(message);
                    }
                }, channel);
            } catch (JedisException error) {
                System.err.println("subscribing again: " + error);
            }
            LockSupport.parkNanos(500_000_000);
        }
    }
}
