package meridian.cache.command;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Reply;

/** The longest common subsequence of two strings, and its positions. */
final class Lcs {
    /** Memory and time are proportional to the table size. */
    private static final long CELLS_MAX = 8 << 20;

    private final List<Part> parts = new ArrayList<>();
    private byte[] text = new byte[0];

    private record Part(int one, int other, int length) {}

    static Lcs of(byte[] one, byte[] other) {
        if ((long) (one.length + 1) * (other.length + 1) > CELLS_MAX) {
            throw new CommandError("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");
        }
        int width = other.length + 1;
        int[] lengths = new int[(one.length + 1) * width];
        for (int i = 1; i <= one.length; i++) {
            for (int j = 1; j <= other.length; j++) {
                lengths[i * width + j] = one[i - 1] == other[j - 1]
                        ? lengths[(i - 1) * width + j - 1] + 1
                        : Math.max(lengths[(i - 1) * width + j], lengths[i * width + j - 1]);
            }
        }
        Lcs found = new Lcs();
        found.walkBack(one, other, lengths, width);
        return found;
    }

    private void walkBack(byte[] one, byte[] other, int[] lengths, int width) {
        ByteArrayOutputStream backwards = new ByteArrayOutputStream();
        int i = one.length;
        int j = other.length;
        int run = 0;
        while (i > 0 && j > 0) {
            if (one[i - 1] == other[j - 1]) {
                backwards.write(one[i - 1]);
                run++;
                i--;
                j--;
            } else {
                end(i, j, run);
                run = 0;
                if (lengths[(i - 1) * width + j] > lengths[i * width + j - 1]) {
                    i--;
                } else {
                    j--;
                }
            }
        }
        end(i, j, run);
        text = backwards.toByteArray();
        for (int from = 0, to = text.length - 1; from < to; from++, to--) {
            byte swapped = text[from];
            text[from] = text[to];
            text[to] = swapped;
        }
    }

    private void end(int one, int other, int length) {
        if (length > 0) {
            parts.add(new Part(one, other, length));
        }
    }

    int length() {
        return text.length;
    }

    byte[] text() {
        return text;
    }

    void write(Reply reply, long shortest, boolean withLengths) {
        List<Part> shown =
                parts.stream().filter(part -> part.length >= shortest).toList();
        reply.map(2);
        reply.bulk("matches");
        reply.array(shown.size());
        for (Part part : shown) {
            reply.array(withLengths ? 3 : 2);
            write(reply, part.one, part.length);
            write(reply, part.other, part.length);
            if (withLengths) {
                reply.number(part.length);
            }
        }
        reply.field("len", text.length);
    }

    private static void write(Reply reply, int begin, int length) {
        reply.array(2);
        reply.number(begin);
        reply.number(begin + length - 1L);
    }
}
