package meridian.sso;

import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.UNAVAILABLE;

import meridian.command.Text;
import meridian.server.Refusal;

/** The two ways in which a login fails. A denial is final and ends a session, while a renewal is retried if the provider is unavailable. */
final class Failures {
    /** Messages may quote what an unauthenticated client has sent. */
    private static final int LENGTH_MAX = 400;

    private Failures() {}

    static Refusal denied(String message) {
        return new Refusal(PERMISSION_DENIED, brief(message));
    }

    static void denyUnless(boolean condition, String message) {
        if (!condition) {
            throw denied(message);
        }
    }

    static Refusal unavailable(String provider, String reason) {
        return new Refusal(UNAVAILABLE, brief("The identity provider " + provider + " is unavailable: " + reason));
    }

    private static String brief(String message) {
        return Text.printable(message.substring(0, Math.min(message.length(), LENGTH_MAX)));
    }
}
