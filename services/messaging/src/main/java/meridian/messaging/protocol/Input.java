package meridian.messaging.protocol;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import meridian.messaging.route.Subject;

/** The bytes of one connection that could not be parsed yet. */
final class Input {
    private static final byte[] NONE = {};

    private byte[] rest = NONE;
    private int length;

    /**
     * Parses the rest and these bytes. Returns whether it has made progress.
     *
     * @param scratch shared by all connections, so that an idle one needs no buffer
     */
    boolean parse(ByteBuf received, byte[] scratch, Parser parser, Parser.Handler handler) {
        int total = length + received.readableBytes();
        boolean shared = length <= Subject.LENGTH_MAX && total <= scratch.length;
        if (shared) {
            System.arraycopy(rest, 0, scratch, 0, length);
        } else if (total > rest.length) {
            rest = Arrays.copyOf(rest, total + total / 2);
        }
        byte[] bytes = shared ? scratch : rest;
        received.readBytes(bytes, length, total - length);
        int done = parser.parse(bytes, total, handler);
        if (shared || done > 0) {
            rest = done == total ? NONE : Arrays.copyOfRange(bytes, done, total);
        }
        length = total - done;
        return done > 0;
    }

    int bytes() {
        return rest.length;
    }
}
