import io.lettuce.core.SslOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lettuce with the cluster's Secret and nothing else. Each line says how many of 30 keys were written. */
public final class Defaults {
    public static void main(String[] arguments) throws Exception {
        var uri = Files.readString(Path.of("uri"));
        var client = RedisClusterClient.create(uri);
        if (uri.startsWith("rediss")) {
            var roots = SslOptions.builder().trustManager(new File("ca.crt")).build();
            client.setOptions(ClusterClientOptions.builder().sslOptions(roots).build());
        }
        var cluster = client.connect().async();
        while (true) {
            var written = 0;
            try {
                for (; written < 30; written++) {
                    // A command for a dead server waits for 60 s, which would hide when new commands work again.
                    cluster.set("k" + written, String.valueOf(written)).get(5, TimeUnit.SECONDS);
                }
            } catch (ExecutionException | TimeoutException error) {
                System.err.println(error);
            }
            System.out.println(written);
            Thread.sleep(200);
        }
    }
}
