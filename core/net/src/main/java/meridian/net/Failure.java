package meridian.net;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.net.TransportException.Delivery;
import meridian.server.Refusal;

/**
 * The peer's error response to a request. See {@link TransportException} for the meaning of its fields.
 *
 * @param code the name of the {@link Refusal.Code} if the handler has refused, and otherwise empty. It comes last, because version 1.0
 *     does not send it, and ignores what follows the other fields.
 */
record Failure(Delivery delivery, String text, boolean unserved, String code) {
    /** Limit on the length of a handler's error message on the wire. */
    private static final int TEXT_LENGTH_MAX = 4_096;

    Failure {
        text = text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX);
    }

    Failure(Delivery delivery, String text) {
        this(delivery, text, false, "");
    }

    static Failure ofHandler(Throwable failure) {
        String code = Refusal.in(failure).map(refusal -> refusal.code().name()).orElse("");
        return new Failure(Delivery.FAILED, Failures.describe(failure), false, code);
    }

    byte[] encode() {
        return new ByteWriter(text.length() + 8)
                .u8(number(delivery))
                .text(text)
                .bool(unserved)
                .text(code)
                .toArray();
    }

    static Failure decode(byte[] payload) {
        ByteReader reader = new ByteReader(payload);
        return new Failure(delivery(reader.u8()), reader.text(), reader.bool(), reader.hasMore() ? reader.text() : "");
    }

    private static int number(Delivery delivery) {
        return switch (delivery) {
            case NONE -> 0;
            case UNKNOWN -> 1;
            case FAILED -> 2;
        };
    }

    private static Delivery delivery(int number) {
        return switch (number) {
            case 0 -> Delivery.NONE;
            case 2 -> Delivery.FAILED;
            // A code from a newer version: UNKNOWN is always safe.
            default -> Delivery.UNKNOWN;
        };
    }
}
