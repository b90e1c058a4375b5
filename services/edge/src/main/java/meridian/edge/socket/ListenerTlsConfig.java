package meridian.edge.socket;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * Downstream TLS settings.
 *
 * @param acme whether the gateway adds the certificate that it orders
 * @param certificates selected by SNI, with the first as the default
 * @param handshakeMax the handshake timeout
 */
public record ListenerTlsConfig(
        List<KeyFiles> certificates, Oldest oldest, Optional<Clients> clients, Duration handshakeMax, boolean acme) {

    /** The minimum TLS version. */
    public enum Oldest {
        TLS_1_2,
        TLS_1_3
    }

    /**
     * Client certificate settings.
     *
     * @param authorities the CA certificates
     * @param required whether clients without a certificate are refused
     */
    public record Clients(Path authorities, boolean required) {
        static Clients read(Fields fields) {
            return new Clients(
                    fields.folder()
                            .resolve(fields.required(
                                    "authorities",
                                    Kinds.FILE,
                                    "Certificate authorities (PEM) for client certificates.")),
                    fields.value(
                            "required", Kinds.YES_OR_NO, "true", "Whether clients without a certificate are refused."));
        }
    }

    public ListenerTlsConfig {
        certificates = List.copyOf(certificates);
        if (certificates.isEmpty() && !acme) {
            throw new IllegalArgumentException("certificates is empty: give at least one with its key, or set acme");
        }
    }

    public static ListenerTlsConfig read(Fields fields) {
        return new ListenerTlsConfig(
                fields.groups(
                        "certificates",
                        KeyFiles::read,
                        "Certificates with their keys, selected by SNI; the first is the default."),
                fields.value("oldest", Kind.oneOf(Oldest.class), "tls-1-2", "The minimum TLS version."),
                fields.optionalGroup("clients", Clients::read, "Client certificate verification."),
                fields.value("handshake-max", Kinds.DURATION, "10s", "Timeout of the TLS handshake."),
                fields.value(
                        "acme",
                        Kinds.YES_OR_NO,
                        "false",
                        "Also serves the certificate of the top-level acme section."));
    }

    ListenerTlsConfig withOrdered(List<KeyFiles> files) {
        return new ListenerTlsConfig(
                Stream.concat(certificates.stream(), files.stream()).toList(), oldest, clients, handshakeMax, false);
    }
}
