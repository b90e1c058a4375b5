package meridian.access;

import java.util.HexFormat;
import meridian.base.Bytes;

/**
 * An API token as an S3 access key for signing requests. Its secret is derived from the token's hash, so nodes can
 * compute it, as can anyone with a copy of their state, unless it is {@link #under} a master key. The token cannot be
 * derived from it.
 */
public record AccessKey(String id, String secret) {
    /** For this machine, while access control is off. */
    public static final AccessKey OPEN = new AccessKey("meridian", "meridian");

    private static final int SECRET_BYTES = 20;

    public static AccessKey of(Access.Token token) {
        return of(token.content().id(), token.hash());
    }

    /** @param token the full token */
    public static AccessKey of(String token) {
        return of(token.split("_", -1)[1], ApiTokens.hash(token));
    }

    private static AccessKey of(String id, Bytes hash) {
        HexFormat hex = HexFormat.of();
        return new AccessKey(
                id,
                hex.formatHex(
                        ApiTokens.hash("access key " + hex.formatHex(hash.array()))
                                .array(),
                        0,
                        SECRET_BYTES));
    }

    /** The same key with a secret that cannot be derived from the state; unchanged if the master key is empty. */
    public AccessKey under(String masterKey) {
        return masterKey.isEmpty() ? this : of(id, ApiTokens.hash(secret + masterKey));
    }

    /** Keeps the secret out of toString(). */
    @Override
    public String toString() {
        return id;
    }
}
