package meridian.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Hashes;
import meridian.base.Randomness;

/**
 * Issues and verifies long-lived API tokens. The state holds each token's metadata and hash: a plain hash is enough,
 * because the input is 256 random bits and not a human-chosen password.
 *
 * <p>Expiry is checked against this node's clock, as with {@link Tokens}: clock error shifts it by the same amount,
 * while a revocation takes effect immediately.
 */
public record ApiTokens(Clock clock, Randomness randomness) {
    private static final int SECRET_BYTES = 32;
    private static final Pattern SPELLING = Pattern.compile("meridian_([0-9a-f]{16})_[A-Za-z0-9_-]{43}");

    /** A new token, which is invalid until its hash is in the state. */
    public ApiToken.Issued create(String user, String title, Duration timeToLive) {
        String id = HexFormat.of().toHexDigits(randomness.nextLong());
        long now = clock.unixMillis();
        long ends = timeToLive.isZero() ? ApiToken.NEVER : now + timeToLive.toMillis();
        ByteWriter secret = new ByteWriter(SECRET_BYTES);
        while (secret.length() < SECRET_BYTES) {
            secret.u64(randomness.nextLong());
        }
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(secret.toArray());
        return new ApiToken.Issued(new ApiToken(id, user, title, now, ends), "meridian_" + id + "_" + text);
    }

    /** Hashes the whole text, so that only one encoding is valid. */
    public static Bytes hash(String secret) {
        return Bytes.wrap(Hashes.sha256().digest(secret.getBytes(StandardCharsets.UTF_8)));
    }

    public static boolean isSpelledLikeOne(String secret) {
        return SPELLING.matcher(secret).matches();
    }

    public Tokens.Reading read(String secret, Access access) {
        return read(secret, access, clock);
    }

    /** Returns the token with this secret, also if it has expired or access control is off. */
    public static Optional<Access.Token> find(String secret, Access access) {
        Matcher spelled = SPELLING.matcher(secret);
        Optional<Access.Token> known = spelled.matches() ? access.token(spelled.group(1)) : Optional.empty();
        return known.filter(token ->
                MessageDigest.isEqual(token.hash().array(), hash(secret).array()));
    }

    public static Tokens.Reading read(String secret, Access access, Clock clock) {
        return find(secret, access)
                .filter(_ -> access.enabled())
                .<Tokens.Reading>map(token -> token.content().hasEnded(clock.unixMillis())
                        ? new Tokens.Reading.Ended()
                        : new Tokens.Reading.Valid(new Caller.Token(
                                token.content().user(), token.content().id())))
                .orElseGet(Tokens.Reading.Unknown::new);
    }
}
