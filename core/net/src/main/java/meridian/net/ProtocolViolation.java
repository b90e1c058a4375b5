package meridian.net;

/** The remote side violated the protocol. The connection is closed; the message gives the reason. */
final class ProtocolViolation extends RuntimeException {
    ProtocolViolation(String message) {
        // No stack trace: a flood of these must stay cheap, and the trace has no useful information.
        super(message, null, false, false);
    }
}
