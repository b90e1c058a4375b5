package meridian.postgres.proxy;

/** PostgreSQL's error codes, on which drivers base their retries. */
enum SqlState {
    PROTOCOL_VIOLATION("08P01"),
    INVALID_AUTHORIZATION("28000"),
    INVALID_PASSWORD("28P01"),
    UNKNOWN_DATABASE("3D000"),
    INSUFFICIENT_PRIVILEGE("42501"),
    CANNOT_CONNECT_NOW("57P03");

    final String code;

    SqlState(String code) {
        this.code = code;
    }

    /** A refused connection. */
    static final class Raised extends RuntimeException {
        final SqlState state;

        private Raised(SqlState state, String message) {
            super(message);
            this.state = state;
        }
    }

    Raised because(String message) {
        return new Raised(this, message);
    }

    void unless(boolean holds, String message) {
        if (!holds) {
            throw because(message);
        }
    }
}
