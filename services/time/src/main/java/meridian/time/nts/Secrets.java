package meridian.time.nts;

import meridian.time.ntp.SharedKeys;

/**
 * Credentials for authenticating servers and clients.
 *
 * @param keys the symmetric keys
 * @param authorities the CAs for NTS servers
 */
public record Secrets(SharedKeys keys, Authorities authorities) {
    /** No keys, and Java's default trust store. */
    public static Secrets none() {
        return new Secrets(SharedKeys.none(), Authorities.known());
    }
}
