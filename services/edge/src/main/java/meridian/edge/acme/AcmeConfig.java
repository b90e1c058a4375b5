package meridian.edge.acme;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * The certificate to order.
 *
 * @param domains its names, sorted
 * @param separate whether each domain gets a certificate of its own, so that one whose DNS record is wrong does not hold up the others
 * @param trust CA certificates for the directory's own certificate, instead of the system's
 */
public record AcmeConfig(
        List<String> domains,
        boolean separate,
        boolean acceptTerms,
        Optional<String> email,
        URI directory,
        Optional<Path> trust) {
    private static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    /** No public authority issues a certificate for a name without a dot, or with one of these endings. */
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[^.]*|.*\\.(test|example|invalid|localhost|local|internal|lan|home\\.arpa)");

    private static final Pattern NAME = Pattern.compile("([a-z0-9-]++\\.)*+[a-z][a-z0-9-]*+");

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
        return read(
                fields,
                fields.values(
                        "domains", DOMAIN, "The names of the certificate. Port 80 of each must lead to a gateway."),
                fields.required(
                        "accept-terms", Kinds.YES_OR_NO, "Accepts the certificate authority's terms of service."));
    }

    /** Reads the keys that choose the authority. The result has no domains yet. */
    public static AcmeConfig readAuthority(Fields fields) {
        return read(fields, List.of(), true);
    }

    private static AcmeConfig read(Fields fields, List<String> domains, boolean acceptTerms) {
        return new AcmeConfig(
                domains,
                false,
                acceptTerms,
                fields.optional("email", Kinds.TEXT, "The account's contact address."),
                fields.value("directory", URL, LETS_ENCRYPT, "The ACME directory; by default that of Let's Encrypt."),
                fields.optional(
                                "trust",
                                Kinds.FILE,
                                "CA certificates (PEM) for a directory with a private certificate.")
                        .map(fields.folder()::resolve));
    }

    /** Returns whether the authority could issue a certificate for a route's host. */
    public boolean canCertify(String host) {
        boolean isPublic = directory.toString().equals(LETS_ENCRYPT);
        return NAME.matcher(host).matches()
                && !(isPublic && PRIVATE_NAME.matcher(host).matches());
    }

    /** Returns the same authority, for one certificate for each of these domains. */
    public AcmeConfig forEach(List<String> hosts) {
        return new AcmeConfig(hosts, true, acceptTerms, email, directory, trust);
    }

    /** Returns one configuration for each certificate. */
    List<AcmeConfig> certificates() {
        return separate
                ? domains.stream().map(domain -> forEach(List.of(domain))).toList()
                : List.of(this);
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
