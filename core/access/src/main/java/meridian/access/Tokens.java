package meridian.access;

import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Clock;
import meridian.base.Hashes;
import meridian.base.LruMap;
import meridian.base.Randomness;
import meridian.base.Ticker;

/**
 * Issues and verifies login tokens. A token contains its user and issue time, signed with a key in the replicated
 * state, so every node can verify it and none has to store it.
 *
 * <p>A token expires after an idle timeout. Only the node that served it knows its last use; another node counts from
 * the issue time, and a client that is refused there logs in again. Using this node's clock is safe: clock error shifts
 * expiry by the same amount, while a password change or user deletion invalidates tokens immediately, regardless of
 * clocks.
 */
public final class Tokens {
    private static final int VERSION = 1;
    private static final int SIGNATURE_BYTES = 32;
    private static final int LENGTH_MAX = 4096;

    private final Duration timeToLive;
    private final Clock clock;
    private final Ticker ticker;
    private final Randomness randomness;
    private final Map<String, Use> uses;

    /** Revoked tokens that are too young to have expired. */
    private final Map<String, Content> revoked = new HashMap<>();

    private String ownerSecret = "";

    public Tokens(AccessConfig config, Clock clock, Ticker ticker, Randomness randomness) {
        this.timeToLive = config.tokenTimeToLive();
        this.clock = clock;
        this.ticker = ticker;
        this.randomness = randomness;
        this.uses = new LruMap<>(config.tokensRememberedMax());
    }

    /** A token's claims. */
    private record Content(Caller.User caller, long givenMillis) {}

    /** @param key the key that verified the signature */
    private record Use(Content content, Bytes key, long lastNanos) {}

    /** The result of verifying a token. */
    public sealed interface Reading {
        record Valid(Caller caller) implements Reading {}

        record Ended() implements Reading {}

        /** It is not signed with the key of this state; it may be with that of a later one. */
        record Unknown() implements Reading {}
    }

    public String issue(Access access, Access.User user) {
        byte[] content = new ByteWriter(64)
                .u8(VERSION)
                .text(user.name())
                .varint(user.since())
                .varint(clock.unixMillis())
                .u64(randomness.nextLong())
                .toArray();
        byte[] whole = Arrays.copyOf(content, content.length + SIGNATURE_BYTES);
        System.arraycopy(sign(access.tokenKey(), content), 0, whole, content.length, SIGNATURE_BYTES);
        return spell(whole);
    }

    /** Creates the secret that identifies {@link Caller#OWNER} on this node. It is not in the replicated state, which any client may read. */
    public synchronized String issueOwnerSecret() {
        ownerSecret = HexFormat.of().formatHex(randomness.nextBytes(SIGNATURE_BYTES));
        return ownerSecret;
    }

    /** False only for a store outside a node, which runs no code for its clients. */
    public synchronized boolean hasOwnerSecret() {
        return !ownerSecret.isEmpty();
    }

    public synchronized boolean isOwnerSecret(String text) {
        return hasOwnerSecret()
                && text.length() == ownerSecret.length()
                && MessageDigest.isEqual(
                        Bytes.utf8(text).array(), Bytes.utf8(ownerSecret).array());
    }

    private static String spell(byte[] token) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
    }

    /** Verifies the token; if it is valid, resets its idle timeout. */
    public synchronized Reading read(String token, Access access) {
        if (isOwnerSecret(token)) {
            return new Reading.Valid(Caller.OWNER);
        }
        if (revoked.containsKey(token)) {
            return new Reading.Ended();
        }
        Use known = uses.get(token);
        if (known != null && known.key.equals(access.tokenKey())) {
            return use(token, known.content, access.tokenKey(), sinceLastUse(known));
        }
        return open(token, access.tokenKey())
                .map(content -> use(token, content, access.tokenKey(), sinceGiven(content)))
                .orElseGet(Reading.Unknown::new);
    }

    /** Returns whether the token was issued with the current key. */
    public synchronized boolean revoke(String token, Access access) {
        revoked.values().removeIf(content -> sinceGiven(content).compareTo(timeToLive) > 0);
        uses.remove(token);
        Optional<Content> content = open(token, access.tokenKey());
        content.ifPresent(each -> revoked.put(token, each));
        return content.isPresent();
    }

    private Reading use(String token, Content content, Bytes key, Duration unused) {
        if (unused.compareTo(timeToLive) > 0) {
            uses.remove(token);
            return new Reading.Ended();
        }
        uses.put(token, new Use(content, key, ticker.nanos()));
        return new Reading.Valid(content.caller);
    }

    private Duration sinceLastUse(Use use) {
        return ticker.since(use.lastNanos);
    }

    private Duration sinceGiven(Content content) {
        return Duration.ofMillis(clock.unixMillis() - content.givenMillis);
    }

    private static Optional<Content> open(String token, Bytes key) {
        if (key.isEmpty() || token.length() > LENGTH_MAX) {
            return Optional.empty();
        }
        try {
            byte[] whole = Base64.getUrlDecoder().decode(token);
            if (!spell(whole).equals(token)) {
                // Base64 leaves bits of the last character unused: the same bytes in a non-canonical encoding.
                return Optional.empty();
            }
            int length = Math.max(0, whole.length - SIGNATURE_BYTES);
            byte[] content = Arrays.copyOf(whole, length);
            byte[] signature = Arrays.copyOfRange(whole, length, whole.length);
            return MessageDigest.isEqual(signature, sign(key, content))
                    ? Optional.of(parse(content))
                    : Optional.empty();
        } catch (IllegalArgumentException | ByteReader.Malformed _) {
            return Optional.empty();
        }
    }

    private static Content parse(byte[] bytes) {
        ByteReader reader = new ByteReader(bytes);
        int version = reader.u8();
        if (version != VERSION) {
            throw new ByteReader.Malformed("a token of format " + version + " where " + VERSION + " is known");
        }
        return new Content(new Caller.User(reader.text(), reader.varint()), reader.varint());
    }

    private static byte[] sign(Bytes key, byte[] content) {
        return Hashes.hmacSha256(key.array()).doFinal(content);
    }
}
