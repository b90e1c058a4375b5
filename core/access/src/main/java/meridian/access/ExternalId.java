package meridian.access;

import java.util.Optional;

/**
 * Identifies the person or workload that owns a user at an identity provider. Such a user has no password, so this is stored in place of the
 * password's hash.
 *
 * @param subject a hash of what identifies the owner at the provider
 */
public record ExternalId(String provider, String subject) {
    private static final String PREFIX = "$external$";

    static Optional<ExternalId> parse(String hash) {
        int separator = hash.lastIndexOf('$');
        return hash.startsWith(PREFIX) && separator >= PREFIX.length()
                ? Optional.of(new ExternalId(hash.substring(PREFIX.length(), separator), hash.substring(separator + 1)))
                : Optional.empty();
    }

    String encode() {
        return PREFIX + provider + "$" + subject;
    }
}
