import java.io.*;
import java.nio.file.*;
import java.security.*;
import java.security.cert.CertificateFactory;
import java.util.Set;
import redis.clients.jedis.*;

final class Binding {
    static final Path DIRECTORY = Path.of(System.getenv().getOrDefault("SERVICE_BINDING_ROOT", "/bindings"), "redis");

    static Set<HostAndPort> nodes() {
        return Set.of(new HostAndPort(read("host"), Integer.parseInt(read("port"))));
    }

    static DefaultJedisClientConfig.Builder config() {
        var config = DefaultJedisClientConfig.builder().user(read("username")).password(read("password"));
        if (read("ssl").equals("true")) {
            var password = "public".toCharArray();
            var tls = SslOptions.builder().truststore(() -> trustStore(password), password);
            var keyStore = DIRECTORY.resolve("keystore.p12").toFile();
            if (keyStore.exists()) {
                tls.keystore(keyStore, System.getenv("STORE_PASSWORD").toCharArray());
            }
            config.sslOptions(tls.build());
        }
        return config;
    }

    /** Converts ca.crt to a trust store in memory, because Jedis does not read PEM. */
    static InputStream trustStore(char[] password) throws IOException {
        try (var pem = Files.newInputStream(DIRECTORY.resolve("ca.crt"))) {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null);
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("ca" + store.size(), certificate);
            }
            var bytes = new ByteArrayOutputStream();
            store.store(bytes, password);
            return new ByteArrayInputStream(bytes.toByteArray());
        } catch (GeneralSecurityException error) {
            throw new IOException(error);
        }
    }

    static String read(String key) {
        try {
            return Files.readString(DIRECTORY.resolve(key));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
