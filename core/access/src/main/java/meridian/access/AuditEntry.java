package meridian.access;

/**
 * An audit log entry. It contains no value, password or token.
 *
 * @param user the login name, or the token's user; empty if anonymous
 * @param from the client's address
 * @param action the request, such as {@code KV/Put}
 * @param target the affected keys, user or role
 * @param reason why it failed; empty on success
 */
public record AuditEntry(String user, String from, String action, String target, Outcome outcome, String reason) {
    /** The action of a login. */
    public static final String LOGIN = "Auth/Authenticate";

    /** Per field, in characters: unauthenticated clients can send names of any length. */
    private static final int LENGTH_MAX = 400;

    public AuditEntry {
        user = shortened(user);
        target = shortened(target);
        reason = shortened(reason);
    }

    private static String shortened(String text) {
        return text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX) + "…";
    }

    /** Whether an unauthenticated client was denied. */
    public boolean isUnauthenticated() {
        return outcome == Outcome.REFUSED && (user.isEmpty() || action.equals(LOGIN));
    }

    /** The request's outcome. */
    public enum Outcome {
        ALLOWED,
        /** Permission denied, or authentication failed. */
        REFUSED,
        /** It was allowed but failed, or its outcome is unknown. */
        FAILED
    }
}
