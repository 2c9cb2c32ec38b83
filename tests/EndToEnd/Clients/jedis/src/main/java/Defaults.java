import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Set;
import redis.clients.jedis.*;
import redis.clients.jedis.exceptions.JedisException;

/** Jedis with the cluster's Secret and nothing else. Each line says how many of 30 keys were written. */
public final class Defaults {
    public static void main(String[] arguments) throws Exception {
        var config = DefaultJedisClientConfig.builder().password(read("password"));
        if (Boolean.parseBoolean(read("ssl"))) {
            config.sslOptions(trusting(Path.of("ca.crt")));
        }
        var cluster = RedisClusterClient.builder()
            .nodes(Set.of(new HostAndPort(read("host"), Integer.parseInt(read("port")))))
            .clientConfig(config.build())
            .build();
        while (true) {
            var written = 0;
            try {
                for (; written < 30; written++) {
                    cluster.set("k" + written, String.valueOf(written));
                }
            } catch (JedisException error) {
                System.err.println(error);
            }
            System.out.println(written);
            Thread.sleep(200);
        }
    }

    static String read(String key) throws IOException {
        return Files.readString(Path.of(key));
    }

    /** Jedis reads no PEM, so the roots go through a key store in memory. */
    static SslOptions trusting(Path roots) throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null);
        try (var pem = Files.newInputStream(roots)) {
            for (var root : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("root" + store.size(), root);
            }
        }
        var bytes = new ByteArrayOutputStream();
        var password = "public".toCharArray();
        store.store(bytes, password);
        return SslOptions.builder().truststore(() -> new ByteArrayInputStream(bytes.toByteArray()), password).build();
    }
}
