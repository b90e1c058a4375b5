package meridian.edge.guard;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import meridian.base.ByteWriter;
import meridian.base.Randomness;

/**
 * Password hash in a users file: PBKDF2 (RFC 8018) in the form {@code $pbkdf2-sha256$ROUNDS$SALT$HASH}, as in Python's
 * passlib. Salt and hash are in Base64 without padding and with a dot for the plus.
 */
public final class PasswordHash {
    /** As recommended by OWASP's password storage cheat sheet. */
    private static final int ROUNDS = 600_000;

    private static final int ROUNDS_MIN = 1_000;
    private static final int ROUNDS_MAX = 10_000_000;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;
    private static final Pattern FORM =
            Pattern.compile("\\$pbkdf2-sha(256|512)\\$(\\d{1,8})\\$([A-Za-z0-9./+]+)\\$([A-Za-z0-9./+]{22,})");

    private final String digest;
    private final int rounds;
    private final byte[] salt;
    private final byte[] hash;

    private PasswordHash(String digest, int rounds, byte[] salt, byte[] hash) {
        this.digest = digest;
        this.rounds = rounds;
        this.salt = salt;
        this.hash = hash;
    }

    /** CPU-intensive. */
    public static String of(String password, Randomness randomness) {
        byte[] salt = new ByteWriter(SALT_BYTES)
                .u64(randomness.nextLong())
                .u64(randomness.nextLong())
                .toArray();
        return "$pbkdf2-sha256$" + ROUNDS + "$" + text(salt) + "$"
                + text(derive(password, "256", ROUNDS, salt, HASH_BYTES));
    }

    static PasswordHash parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new IllegalArgumentException("the hash is not of the form $pbkdf2-sha256$ROUNDS$SALT$HASH");
        }
        int rounds = Integer.parseInt(form.group(2));
        if (rounds < ROUNDS_MIN || rounds > ROUNDS_MAX) {
            throw new IllegalArgumentException(
                    "the hash has " + rounds + " rounds: take from " + ROUNDS_MIN + " to " + ROUNDS_MAX);
        }
        return new PasswordHash(form.group(1), rounds, bytes(form.group(3)), bytes(form.group(4)));
    }

    /** A dummy hash with the same cost, matching no password. */
    PasswordHash dummy() {
        return new PasswordHash(digest, rounds, salt, new byte[hash.length]);
    }

    /** CPU-intensive. */
    boolean matches(String password) {
        return !password.isEmpty() && MessageDigest.isEqual(hash, derive(password, digest, rounds, salt, hash.length));
    }

    private static byte[] derive(String password, String digest, int rounds, byte[] salt, int length) {
        PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, rounds, length * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + digest)
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has PBKDF2", e);
        } finally {
            spec.clearPassword();
        }
    }

    private static String text(byte[] bytes) {
        return Base64.getEncoder().withoutPadding().encodeToString(bytes).replace('+', '.');
    }

    private static byte[] bytes(String text) {
        return Base64.getDecoder().decode(text.replace('.', '+'));
    }
}
