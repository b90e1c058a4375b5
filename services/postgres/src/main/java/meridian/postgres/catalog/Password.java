package meridian.postgres.catalog;

import java.util.Base64;
import java.util.HexFormat;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Randomness;

/**
 * The password of all roles that Meridian manages in one database. Users log in to a node, which then presents this to the server's Unix
 * socket. It keeps out the other processes of the machine.
 */
public record Password(String text) {
    private static final int BYTES = 32;
    private static final String SALT = "meridian";

    public static Password create(Randomness randomness) {
        return new Password(HexFormat.of().formatHex(randomness.nextBytes(BYTES)));
    }

    /**
     * Returns the SCRAM verifier that {@code pg_authid} stores (RFC 5802). A random password needs no key stretching, so it has one
     * iteration, where the usual 4,096 would slow down each connection.
     */
    public String verifier() {
        byte[] salted = hmac(Bytes.utf8(text).array(), SALT + "\0\0\0\1");
        Base64.Encoder base64 = Base64.getEncoder();
        return "SCRAM-SHA-256$1:" + base64.encodeToString(Bytes.utf8(SALT).array())
                + "$" + base64.encodeToString(Hashes.sha256().digest(hmac(salted, "Client Key")))
                + ":" + base64.encodeToString(hmac(salted, "Server Key"));
    }

    private static byte[] hmac(byte[] key, String message) {
        return Hashes.hmacSha256(key).doFinal(Bytes.utf8(message).array());
    }

    /** Omits the text. */
    @Override
    public String toString() {
        return "a password";
    }
}
