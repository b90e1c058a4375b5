package meridian.kafka.command;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.base.Address;
import meridian.base.Disk;
import meridian.command.Remote;
import meridian.kafka.security.PasswordCheck;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Bootstrap server and credential options of a command. */
final class KafkaOptions {
    private static final int PORT = 9092;

    @Mixin
    final Remote remote;

    @Option(
            names = "--bootstrap-server",
            paramLabel = "HOST:PORT",
            description =
                    "Comma-separated bootstrap brokers (default: port 9092 of the given nodes, or the listeners of this machine's nodes).")
    private @Nullable String servers;

    private final Disk disk;

    KafkaOptions(Remote remote, Disk disk) {
        this.remote = remote;
        this.disk = disk;
    }

    /** Kafka client settings. */
    Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>();
        Optional<String> user = remote.user().or(() -> remote.apiToken().map(_ -> PasswordCheck.TOKEN_USER));
        Optional<Remote.ClientTls> tls = remote.tls();
        settings.put("bootstrap.servers", servers == null ? servers(user.isPresent()) : servers);
        settings.put("client.id", "meridian");
        tls.ifPresent(files -> {
            settings.put("ssl.truststore.type", "PEM");
            settings.put("ssl.truststore.certificates", read(files.authorities()));
            if (files.certificate() != null && files.key() != null) {
                settings.put("ssl.keystore.type", "PEM");
                settings.put("ssl.keystore.certificate.chain", read(files.certificate()));
                settings.put("ssl.keystore.key", read(files.key()));
            }
        });
        user.ifPresent(name -> {
            String secret = remote.apiToken().orElseGet(() -> remote.password(name));
            settings.put("sasl.mechanism", "PLAIN");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + quoted(name)
                            + " password=" + quoted(secret) + ";");
        });
        settings.put("security.protocol", (user.isPresent() ? "SASL_" : "") + (tls.isPresent() ? "SSL" : "PLAINTEXT"));
        return settings;
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private String read(Path file) {
        return new String(disk.read(file), StandardCharsets.UTF_8);
    }

    /** @param login whether the client logs in, which uses the port after the first */
    private String servers(boolean login) {
        return remote.listening("kafka", PORT).stream()
                .map(each -> login ? new Address(each.host(), each.port() + 1) : each)
                .map(Address::toString)
                .collect(Collectors.joining(","));
    }
}
