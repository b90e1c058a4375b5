package meridian.access;

/**
 * A long-lived API token, without its secret.
 *
 * @param id identifies it for listing and revocation; not secret
 * @param title its display name
 * @param expiresMillis the expiry in Unix time, or {@link #NEVER}
 */
public record ApiToken(String id, String user, String title, long createdMillis, long expiresMillis) {
    public static final long NEVER = 0;

    public ApiToken withExpiry(long unixMillis) {
        return new ApiToken(id, user, title, createdMillis, unixMillis);
    }

    public boolean hasEnded(long unixMillis) {
        return expiresMillis != NEVER && expiresMillis <= unixMillis;
    }

    /**
     * A newly issued token.
     *
     * @param secret the bearer token; it cannot be recovered later
     */
    public record Issued(ApiToken token, String secret) {
        /** Keeps the secret out of toString(). */
        @Override
        public String toString() {
            return token.toString();
        }
    }
}
