package meridian.messaging.protocol;

import java.util.Arrays;
import meridian.base.Bytes;
import meridian.messaging.route.Message;
import meridian.messaging.route.Subject;

/** Parses what clients send. It keeps nothing of a connection, so all of them share one. */
final class Parser {
    private static final int ARGUMENTS_MAX = 4;
    private static final int DIGITS_MAX = 18;
    private static final Operation[] OPERATIONS = Operation.values();

    private final int payloadMax;
    private final int[] starts = new int[ARGUMENTS_MAX];
    private final int[] ends = new int[ARGUMENTS_MAX];
    private byte[] input = {};
    private Subject lastSubject = Subject.NONE;

    enum Operation {
        PUB,
        HPUB,
        SUB,
        UNSUB,
        PING,
        PONG,
        CONNECT
    }

    /** Receives the parsed operations. Its methods may throw {@link ProtocolError}. */
    interface Handler {
        /** Called for each control line, and again if its payload was incomplete. Parsing stops if it returns false. */
        boolean accepts(Operation operation);

        void connect(ConnectOptions options);

        void publish(Message message);

        default void subscribe(Subject pattern, String queue, Bytes sid) {}

        /** @param after the number of messages, counted from the subscription's start */
        default void unsubscribe(Bytes sid, long after) {}

        default void ping() {}
    }

    Parser(int payloadMax) {
        this.payloadMax = payloadMax;
    }

    /** Returns the length of the operations that were complete and accepted. */
    int parse(byte[] bytes, int length, Handler handler) {
        input = bytes;
        Bytes buffer = Bytes.wrap(bytes);
        int done = 0;
        for (int next = 0; next >= 0; next = parseOne(buffer, done, length, handler)) {
            done = next;
        }
        return done;
    }

    /** Returns where the next operation begins, or -1. */
    private int parseOne(Bytes buffer, int from, int length, Handler handler) {
        int newline = findNewline(from, length);
        if (newline < 0) {
            return -1;
        }
        int nameEnd = wordEnd(from, newline);
        Operation operation = operation(from, nameEnd);
        if (!handler.accepts(operation)) {
            return -1;
        }
        if (operation == Operation.PUB || operation == Operation.HPUB) {
            int sizes = operation == Operation.PUB ? 1 : 2;
            return publish(buffer, sizes, split(nameEnd, newline, 1 + sizes), newline + 1, length, handler);
        }
        control(operation, nameEnd, newline, handler);
        return newline + 1;
    }

    private void control(Operation operation, int from, int to, Handler handler) {
        switch (operation) {
            case SUB -> {
                int count = split(from, to, 2);
                handler.subscribe(
                        Subject.of(argument(0)),
                        count == 3 ? Subject.of(argument(1)).text() : "",
                        Bytes.wrap(argument(count - 1)));
            }
            case UNSUB -> {
                int count = split(from, to, 1);
                handler.unsubscribe(Bytes.wrap(argument(0)), count == 2 ? number(1) : 0);
            }
            case CONNECT -> handler.connect(ConnectOptions.parse(Arrays.copyOfRange(input, from, to)));
            case PING -> handler.ping();
            case PONG, PUB, HPUB -> {}
        }
    }

    private int publish(Bytes buffer, int sizes, int count, int content, int length, Handler handler) {
        long total = number(count - 1);
        long headers = sizes == 2 ? number(count - 2) : 0;
        if (headers < 0 || total < headers) {
            throw new ProtocolError(ProtocolError.PARSER);
        }
        if (total > payloadMax) {
            throw new ProtocolError("Maximum Payload Violation");
        }
        if (content + total + 2 > length) {
            return -1;
        }
        int end = content + (int) total;
        if (input[end] != '\r' || input[end + 1] != '\n') {
            throw new ProtocolError(ProtocolError.UNKNOWN_OPERATION);
        }
        byte[] last = lastSubject.bytes().array();
        if (!Arrays.equals(input, starts[0], ends[0], last, 0, last.length)) {
            lastSubject = Subject.of(argument(0));
        }
        Subject reply = count - sizes == 2 ? Subject.of(argument(1)) : Subject.NONE;
        handler.publish(new Message(lastSubject, reply, buffer, content, (int) headers, (int) total));
        return end + 2;
    }

    private int findNewline(int from, int length) {
        int limit = Math.min(length, from + Subject.LENGTH_MAX);
        for (int at = from; at < limit; at++) {
            if (input[at] == '\n') {
                return at;
            }
        }
        if (limit - from == Subject.LENGTH_MAX) {
            throw new ProtocolError("maximum control line exceeded");
        }
        return -1;
    }

    private Operation operation(int from, int to) {
        for (Operation each : OPERATIONS) {
            String name = each.name();
            int same = 0;
            // Clearing this bit turns a letter into upper case.
            while (name.length() == to - from
                    && same < name.length()
                    && (input[from + same] & ~0x20) == name.charAt(same)) {
                same++;
            }
            if (same == name.length()) {
                return each;
            }
        }
        throw new ProtocolError(ProtocolError.UNKNOWN_OPERATION);
    }

    private int wordEnd(int from, int to) {
        int at = from;
        while (at < to && input[at] != ' ' && input[at] != '\r' && input[at] != '\t') {
            at++;
        }
        return at;
    }

    /** Finds the arguments, and returns their number. Each operation has one that is optional. */
    private int split(int from, int to, int required) {
        int count = 0;
        int at = from;
        while (at < to) {
            int end = wordEnd(at, to);
            if (end > at) {
                if (count > required) {
                    throw new ProtocolError(ProtocolError.PARSER);
                }
                starts[count] = at;
                ends[count++] = end;
            }
            at = end + 1;
        }
        if (count < required) {
            throw new ProtocolError(ProtocolError.PARSER);
        }
        return count;
    }

    private byte[] argument(int index) {
        return Arrays.copyOfRange(input, starts[index], ends[index]);
    }

    /** Parses an argument as a number, and returns -1 if it is not one. */
    private long number(int index) {
        long value = 0;
        for (int at = starts[index]; at < ends[index]; at++) {
            if (input[at] < '0' || input[at] > '9' || at - starts[index] == DIGITS_MAX) {
                return -1;
            }
            value = value * 10 + input[at] - '0';
        }
        return value;
    }
}
