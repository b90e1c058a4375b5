package meridian.time.ptp;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Signaling message for unicast negotiation (IEEE 1588-2019, 16.1).
 *
 * @param target the addressed port
 */
record Signaling(Header header, PortIdentity target, List<Clause> clauses) implements Message {
    /** Twice the number of message types; further TLVs are ignored, so that a response always fits. */
    static final int CLAUSES_MAX = 6;

    private static final int HEAD_BYTES = 4;

    Signaling {
        clauses = List.copyOf(clauses);
    }

    static Signaling read(Header header, ByteBuffer packet) {
        PortIdentity target = PortIdentity.read(packet);
        List<Clause> clauses = new ArrayList<>();
        for (Optional<ByteBuffer> next = next(packet);
                next.isPresent() && clauses.size() < CLAUSES_MAX;
                next = next(packet)) {
            Clause.read(next.get()).ifPresent(clauses::add);
        }
        return new Signaling(header, target, clauses);
    }

    /** The next TLV; empty if no complete one follows. */
    private static Optional<ByteBuffer> next(ByteBuffer packet) {
        if (packet.remaining() < HEAD_BYTES) {
            return Optional.empty();
        }
        int length = HEAD_BYTES + Short.toUnsignedInt(packet.getShort(packet.position() + Short.BYTES));
        if (packet.remaining() < length) {
            return Optional.empty();
        }
        ByteBuffer clause = packet.slice(packet.position(), length);
        packet.position(packet.position() + length);
        return Optional.of(clause);
    }

    @Override
    public void writeBody(ByteBuffer packet) {
        target.write(packet);
        clauses.forEach(clause -> clause.write(packet));
    }

    /**
     * One negotiation TLV.
     *
     * @param type of the messages
     * @param interval between them, in log2 seconds
     * @param seconds the duration; 0 denies a request
     */
    record Clause(Kind kind, int type, int interval, int seconds) {
        private static final int TYPE_SHIFT = 4;
        private static final int TYPE_BITS = 0xf;
        private static final byte MAY_BE_RENEWED = 1;

        static Clause request(int type, int interval, int seconds) {
            return new Clause(Kind.REQUEST, type, interval, seconds);
        }

        Clause granted(int limit) {
            return new Clause(Kind.GRANT, type, interval, Math.min(limit, seconds));
        }

        Clause acknowledged() {
            return new Clause(Kind.ACKNOWLEDGE, type, 0, 0);
        }

        private static Optional<Clause> read(ByteBuffer clause) {
            Optional<Kind> kind = Kind.of(clause.getShort());
            int length = Short.toUnsignedInt(clause.getShort());
            return kind.filter(known -> length >= known.bytes).map(known -> read(known, clause));
        }

        private static Clause read(Kind kind, ByteBuffer body) {
            int type = (body.get() >> TYPE_SHIFT) & TYPE_BITS;
            int interval = body.get();
            boolean isWithTime = kind == Kind.REQUEST || kind == Kind.GRANT;
            long seconds = isWithTime ? Integer.toUnsignedLong(body.getInt()) : 0;
            return new Clause(kind, type, isWithTime ? interval : 0, (int) Math.min(seconds, Integer.MAX_VALUE));
        }

        private void write(ByteBuffer packet) {
            packet.putShort((short) kind.number).putShort((short) kind.bytes).put((byte) (type << TYPE_SHIFT));
            switch (kind) {
                case REQUEST -> packet.put((byte) interval).putInt(seconds);
                case GRANT ->
                    packet.put((byte) interval).putInt(seconds).put((byte) 0).put(MAY_BE_RENEWED);
                case CANCEL, ACKNOWLEDGE -> packet.put((byte) 0);
            }
        }
    }

    /** The TLV type. */
    enum Kind {
        REQUEST(4, 6),
        GRANT(5, 8),
        CANCEL(6, 2),
        ACKNOWLEDGE(7, 2);

        private final int number;
        private final int bytes;

        Kind(int number, int bytes) {
            this.number = number;
            this.bytes = bytes;
        }

        private static Optional<Kind> of(int number) {
            for (Kind kind : values()) {
                if (kind.number == number) {
                    return Optional.of(kind);
                }
            }
            return Optional.empty();
        }
    }
}
