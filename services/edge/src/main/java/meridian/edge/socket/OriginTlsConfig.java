package meridian.edge.socket;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Upstream TLS settings.
 *
 * @param trust the CA certificates (PEM); those of the Java runtime if absent
 * @param name for SNI and certificate verification; the connected host if absent
 * @param certificate the gateway's client certificate
 * @param verify false only on a trusted network
 */
public record OriginTlsConfig(
        Optional<Path> trust, Optional<String> name, Optional<KeyFiles> certificate, boolean verify) {}
