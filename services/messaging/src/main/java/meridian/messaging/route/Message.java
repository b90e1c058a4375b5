package meridian.messaging.route;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.component.Header;

/**
 * A message. Its content may be in a buffer that is reused, so a receiver must copy what it keeps.
 *
 * @param reply {@link Subject#NONE} if it has none
 * @param length of the headers and the payload together
 */
public record Message(Subject subject, Subject reply, Bytes buffer, int offset, int headerLength, int length) {
    private static final String VERSION = "NATS/1.0";
    private static final Bytes NO_RESPONDERS = Bytes.utf8(VERSION + " 503\r\n\r\n");
    private static final Pattern NAME = Pattern.compile("[!-9;-~]+");

    public static Message of(Subject subject, Bytes payload) {
        return of(subject, Subject.NONE, List.of(), payload);
    }

    /** Omits the headers that the protocol cannot carry. */
    public static Message of(Subject subject, Subject reply, List<Header> headers, Bytes payload) {
        String lines = headers.stream()
                .filter(each -> NAME.matcher(each.name()).matches()
                        && each.value().chars().allMatch(c -> c >= ' ' && c <= '~'))
                .map(each -> each.name() + ": " + each.value() + "\r\n")
                .collect(Collectors.joining());
        Bytes head = lines.isEmpty() ? Bytes.EMPTY : Bytes.utf8(VERSION + "\r\n" + lines + "\r\n");
        return new Message(subject, reply, head.concat(payload), 0, head.length(), head.length() + payload.length());
    }

    public static Message noResponders(Subject inbox) {
        return new Message(inbox, Subject.NONE, NO_RESPONDERS, 0, NO_RESPONDERS.length(), NO_RESPONDERS.length());
    }

    public boolean isNoResponders() {
        return length == headerLength && copy(0, length).equals(NO_RESPONDERS);
    }

    public Bytes payload() {
        return copy(headerLength, length);
    }

    public Stream<Header> headers() {
        return copy(0, headerLength)
                .toUtf8()
                .lines()
                .skip(1)
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> new Header(parts[0], parts[1].strip()));
    }

    public Bytes copy(int from, int to) {
        return Bytes.wrap(Arrays.copyOfRange(buffer.array(), offset + from, offset + to));
    }
}
