package meridian.server;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** The names that a certificate is issued to. */
public final class CertificateNames {
    /** The type of DNS names among a certificate's alternative names (RFC 5280, section 4.2.1.6). */
    private static final int DNS_NAME = 2;

    private CertificateNames() {}

    /** The subject's common name; empty if it is missing or blank. */
    public static Optional<String> common(X509Certificate certificate) {
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .map(Object::toString)
                            .filter(name -> !name.isEmpty())
                            .findFirst();
        } catch (InvalidNameException _) {
            return Optional.empty();
        }
    }

    /** The host names; empty if it lists none. */
    static Optional<List<String>> hosts(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        return Optional.ofNullable(alternatives)
                .map(all -> all.stream()
                        .filter(alternative -> alternative.getFirst().equals(DNS_NAME))
                        .map(alternative -> (String) alternative.getLast())
                        .toList());
    }

    /** The common name, and the hosts. */
    public static Set<String> all(X509Certificate certificate) throws CertificateParsingException {
        Set<String> names = new LinkedHashSet<>(hosts(certificate).orElse(List.of()));
        common(certificate).ifPresent(names::add);
        return names;
    }
}
