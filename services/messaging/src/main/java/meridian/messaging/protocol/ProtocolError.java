package meridian.messaging.protocol;

/** Ends a connection. Clients recognize the messages, so those that NATS has are spelled as there. */
final class ProtocolError extends RuntimeException {
    static final String UNKNOWN_OPERATION = "Unknown Protocol Operation";
    static final String AUTHORIZATION = "Authorization Violation";
    static final String PARSER = "Parser Error";

    ProtocolError(String message) {
        super(message, null, false, false);
    }
}
