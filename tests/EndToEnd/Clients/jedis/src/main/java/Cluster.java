import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import redis.clients.jedis.*;
import redis.clients.jedis.exceptions.*;
import redis.clients.jedis.util.JedisClusterCRC16;

final class Cluster {
    static {
        // A replaced pod keeps its name but gets a new address. Set these before the first DNS lookup.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    static final String TRANSIENT = "(EXECABORT .*: )?(TRYAGAIN|CLUSTERDOWN|LOADING|MASTERDOWN|NOREPLICAS|MOVED) .*";
    static final ClusterCommandObjects COMMANDS = new ClusterCommandObjects(RedisProtocol.RESP2);
    static final RedisClusterClient CLIENT = RedisClusterClient.builder()
        .nodes(Binding.nodes())
        .clientConfig(Binding.config()
            .connectionTimeoutMillis(2000)
            .socketTimeoutMillis(5000)
            .readOnlyForRedisClusterReplicas()
            .build())
        .poolConfig(pool())
        .maxTotalRetriesDuration(Duration.ofSeconds(2)) // Jedis derives its backoff from this
        .topologyRefreshPeriod(Duration.ofSeconds(5))
        .build();

    static ConnectionPoolConfig pool() {
        var pool = new ConnectionPoolConfig();
        pool.setMaxTotal(64); // per server; every subscription holds one connection
        return pool;
    }

    /** Wrap every command in this: {@code withRetry(() -> CLIENT.get(key))}. */
    static <T> T withRetry(Supplier<T> command) {
        var deadline = Instant.now().plusSeconds(60);
        while (true) {
            try {
                return command.get();
            } catch (JedisException error) {
                var causes = error.getSuppressed(); // why a transaction was discarded
                var isTransient = !(error instanceof JedisDataException)
                    || (causes.length > 0 ? causes[0] : error).getMessage().matches(TRANSIENT);
                if (!isTransient || Instant.now().isAfter(deadline)) {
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
            return withRetry(() -> CLIENT.get(key));
        }
    }

    static Object runScript(String script, String sha1, List<String> keys) {
        try {
            return withRetry(() -> CLIENT.evalsha(sha1, keys, List.of()));
        } catch (JedisNoScriptException unknown) {
            return withRetry(() -> CLIENT.eval(script, keys, List.of()));
        }
    }

    /** Calls fill for every attempt, and returns the replies. All keys must be in the slot of this key. */
    static List<Object> transact(String key, Consumer<Transaction> fill) {
        return withRetry(() -> {
            var connection = CLIENT.getConnectionFromSlot(JedisClusterCRC16.getSlot(key));
            try (connection; var transaction = new Transaction(connection)) {
                fill.accept(transaction);
                return transaction.exec();
            } catch (JedisConnectionException error) {
                throw new IllegalStateException("the transaction may have been applied", error);
            }
        });
    }

    /** Never returns, so run it in its own thread. */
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
