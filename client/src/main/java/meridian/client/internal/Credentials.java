package meridian.client.internal;

/** The client's credentials. */
public sealed interface Credentials {
    /** None, or a certificate, which the connection handles. */
    record None() implements Credentials {}

    record Token(String token) implements Credentials {
        @Override
        public String toString() {
            return "Token[…]";
        }
    }

    record Password(String user, String password) implements Credentials {
        @Override
        public String toString() {
            return "Password[user=" + user + ", …]";
        }
    }
}
