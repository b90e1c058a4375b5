package meridian.net;

import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.net.TransportException.Delivery;

/** The peer's error response to a request. See {@link TransportException} for the meaning of its fields. */
record Failure(Delivery delivery, String text, boolean unserved) {
    /** Limit on the length of a handler's error message on the wire. */
    private static final int TEXT_LENGTH_MAX = 4_096;

    Failure {
        text = text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX);
    }

    Failure(Delivery delivery, String text) {
        this(delivery, text, false);
    }

    byte[] encode() {
        return new ByteWriter(text.length() + 8)
                .u8(number(delivery))
                .text(text)
                .bool(unserved)
                .toArray();
    }

    static Failure decode(byte[] payload) {
        ByteReader reader = new ByteReader(payload);
        return new Failure(delivery(reader.u8()), reader.text(), reader.bool());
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
