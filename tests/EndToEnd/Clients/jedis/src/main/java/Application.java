import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/** Carries out the requests of Application.cs with Jedis. */
public final class Application {
    public static void main(String[] arguments) throws Exception {
        var script = System.getenv("SCRIPT");
        var sha1 = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(script.getBytes()));
        new BufferedReader(new InputStreamReader(System.in)).lines().forEach(request -> {
            try {
                System.out.println("= " + Objects.toString(carryOut(request.split(" "), script, sha1), ""));
            } catch (RuntimeException error) {
                System.out.println("! " + error);
            }
        });
        System.exit(0);
    }

    static Object carryOut(String[] words, String script, String sha1) {
        var client = Cluster.CLIENT;
        return switch (words[0]) {
            case "set" -> Cluster.withRetry(() -> client.set(words[1], words[2]));
            case "get" -> Cluster.withRetry(() -> client.get(words[1]));
            case "replica" -> Cluster.getFromReplica(words[1]);
            case "mset" -> Cluster.withRetry(() -> client.mset(words[1], words[3], words[2], words[3]));
            case "mget" -> String.join(" ", Cluster.withRetry(() -> client.mget(words[1], words[2])));
            case "script" -> Cluster.runScript(script, sha1, List.of(words[1], words[2]));
            case "incr" -> Cluster.withRetry(() -> client.incr(words[1]));
            case "transaction" -> Cluster.transact(words[1], transaction -> {
                transaction.get(words[1]);
                transaction.incr(words[1]);
            }).get(1);
            case "publish" -> Cluster.withRetry(() -> client.spublish(words[1], words[2]));
            case "subscribe" -> {
                new Thread(() -> Cluster.listen(words[1], message -> System.out.println("> " + words[1] + " " + message))).start();
                yield null;
            }
            default -> throw new IllegalArgumentException(words[0] + " is no request");
        };
    }
}
