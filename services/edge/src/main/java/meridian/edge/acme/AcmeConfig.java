package meridian.edge.acme;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * The certificate to order.
 *
 * @param domains its names, sorted
 * @param trust CA certificates for the directory's own certificate, instead of the system's
 */
public record AcmeConfig(
        List<String> domains, boolean acceptTerms, Optional<String> email, URI directory, Optional<Path> trust) {
    private static final Kind<String> DOMAIN =
            Kind.of("a domain such as www.example.org; no wildcards", "example.org", text -> {
                String domain = text.toLowerCase(Locale.ROOT);
                if (!domain.matches("[a-z0-9-]+(\\.[a-z0-9-]++)*+")) {
                    throw new IllegalArgumentException("HTTP-01 validates only plain domains, and no wildcards");
                }
                return domain;
            });

    private static final Kind<URI> URL = Kind.of("an https URL", "https://example.org/directory", text -> {
        if (!text.startsWith("https://")) {
            throw new IllegalArgumentException("ACME requires https");
        }
        return URI.create(text);
    });

    public AcmeConfig {
        domains = domains.stream().distinct().sorted().toList();
    }

    public static AcmeConfig read(Fields fields) {
        return new AcmeConfig(
                fields.values(
                        "domains", DOMAIN, "The names of the certificate. Port 80 of each must lead to a gateway."),
                fields.required(
                        "accept-terms", Kinds.YES_OR_NO, "Accepts the certificate authority's terms of service."),
                fields.optional("email", Kinds.TEXT, "The account's contact address."),
                fields.value(
                        "directory",
                        URL,
                        "https://acme-v02.api.letsencrypt.org/directory",
                        "The ACME directory; by default that of Let's Encrypt."),
                fields.optional(
                                "trust",
                                Kinds.FILE,
                                "CA certificates (PEM) for a directory with a private certificate.")
                        .map(fields.folder()::resolve));
    }

    /** @throws IllegalArgumentException if nothing could be ordered */
    public void check() {
        if (domains.isEmpty()) {
            throw new IllegalArgumentException("acme.domains is empty: list the names of the certificate");
        }
        if (!acceptTerms) {
            throw new IllegalArgumentException("acme.accept-terms must be true, or no account can be created");
        }
    }

    /** Names the account in the store. */
    String accountId() {
        return id(directory.toString());
    }

    /** Names the certificate in the store. */
    String certificateId() {
        return id(directory + " " + domains);
    }

    private static String id(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
