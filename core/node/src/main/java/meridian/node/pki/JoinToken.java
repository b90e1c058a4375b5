package meridian.node.pki;

import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Randomness;
import meridian.server.Refusal;

/**
 * Says where a new machine finds the cluster, and how both sides authenticate.
 *
 * @param node its client port
 * @param fingerprint of the nodes' CA
 */
public record JoinToken(Address node, String fingerprint, String secret) {
    private static final int SECRET_BYTES = 32;
    private static final String PREFIX = "mj1/";
    private static final Pattern FORMAT = Pattern.compile(PREFIX + "(\\S+:\\d{1,5})/([\\w-]{43})\\.([\\w-]{43})");

    public static JoinToken create(Address node, X509Certificate authority, Randomness randomness) {
        return new JoinToken(node, fingerprintOf(authority), encode(randomness.nextBytes(SECRET_BYTES)));
    }

    /** Returns nothing for any other text. */
    public static Optional<JoinToken> parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new JoinToken(
                Refusal.unlessValid("token", () -> Address.parse(parts.group(1))), parts.group(2), parts.group(3)));
    }

    /** Returns the hash of the public key, which a renewal does not change. */
    public static String fingerprintOf(X509Certificate certificate) {
        return encode(Hashes.sha256().digest(certificate.getPublicKey().getEncoded()));
    }

    /** Returns what the cluster stores instead of a secret. */
    static String hashOf(String secret) {
        return encode(Hashes.sha256().digest(Bytes.utf8(secret).array()));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    public String text() {
        return PREFIX + node + "/" + fingerprint + "." + secret;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return node.toString();
    }
}
