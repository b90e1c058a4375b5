package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.cache.engine.Reply;

/** Merges the replies of several shards. */
final class Replies {
    private static final byte[] END = {'\r', '\n'};

    private Replies() {}

    /** Merges several replies, none of which is an error. */
    @FunctionalInterface
    interface Merge {
        ByteBuf merge(List<ByteBuf> replies);

        /** An error takes precedence. This method takes ownership of the replies. */
        default ByteBuf of(List<ByteBuf> replies) {
            try {
                for (ByteBuf reply : replies) {
                    if (isError(reply)) {
                        return reply.retain();
                    }
                }
                return merge(replies);
            } finally {
                replies.forEach(ByteBuf::release);
            }
        }
    }

    static boolean isError(ByteBuf reply) {
        return reply.getByte(reply.readerIndex()) == '-';
    }

    /** Whether it is a nil reply, in RESP2 or RESP3. */
    private static boolean isNothing(ByteBuf reply) {
        int begin = reply.readerIndex();
        return reply.getByte(begin) == '_' || reply.getByte(begin + 1) == '-';
    }

    static ByteBuf first(List<ByteBuf> replies) {
        return replies.getFirst().retain();
    }

    static ByteBuf firstThere(List<ByteBuf> replies) {
        return replies.stream()
                .filter(reply -> !isNothing(reply))
                .findFirst()
                .orElse(replies.getFirst())
                .retain();
    }

    static ByteBuf sum(List<ByteBuf> replies) {
        return number(replies.stream().mapToLong(Replies::number).sum());
    }

    static ByteBuf least(List<ByteBuf> replies) {
        return number(replies.stream().mapToLong(Replies::number).min().orElse(0));
    }

    /** The minimum of each element of arrays of numbers. */
    static ByteBuf leastOfEach(List<ByteBuf> replies) {
        long length = number(replies.getFirst());
        ByteBuf all = text("*" + length);
        for (long i = 0; i < length; i++) {
            replies.forEach(Replies::skipLine);
            all.writeBytes(least(replies));
        }
        return all;
    }

    private static long number(ByteBuf reply) {
        return ReplyReader.number(reply, reply.readerIndex() + 1);
    }

    private static ByteBuf number(long value) {
        return text(":" + value);
    }

    static ByteBuf text(String line) {
        return Unpooled.copiedBuffer(line + "\r\n", StandardCharsets.UTF_8);
    }

    /** Concatenates arrays. */
    static ByteBuf joined(List<ByteBuf> replies) {
        ByteBuf all = text("*" + replies.stream().mapToLong(Replies::number).sum());
        for (ByteBuf each : replies) {
            skipLine(each);
            all.writeBytes(each);
        }
        return all;
    }

    private static void skipLine(ByteBuf reply) {
        reply.readerIndex(reply.indexOf(reply.readerIndex(), reply.writerIndex(), END[1]) + 1);
    }

    /** @param places the positions of each reply's elements in the merged array */
    static Merge interleaved(List<int[]> places) {
        return replies -> {
            SortedMap<Integer, ByteBuf> elements = new TreeMap<>();
            ReplyReader reader = new ReplyReader();
            for (int i = 0; i < replies.size(); i++) {
                skipLine(replies.get(i));
                for (int place : places.get(i)) {
                    elements.put(place, Objects.requireNonNull(reader.next(replies.get(i))));
                }
            }
            ByteBuf all = text("*" + elements.size());
            elements.values().forEach(element -> {
                all.writeBytes(element);
                element.release();
            });
            return all;
        };
    }

    /** A SCAN over all shards in turn: the cursor encodes the current shard. */
    static Merge walk(int shard, int shards) {
        return replies -> {
            ByteBuf reply = replies.getFirst();
            ReplyReader reader = new ReplyReader();
            skipLine(reply);
            skipLine(reply);
            int end = reply.indexOf(reply.readerIndex(), reply.writerIndex(), END[0]);
            long cursor = Long.parseLong(
                    reply.toString(reply.readerIndex(), end - reply.readerIndex(), StandardCharsets.US_ASCII));
            skipLine(reply);
            long next = cursor > 0 ? cursor * shards + shard : (shard + 1) % shards;
            ByteBuf all = text("*2\r\n$" + Long.toString(next).length() + "\r\n" + next);
            ByteBuf keys = reader.next(reply);
            if (keys != null) {
                all.writeBytes(keys);
                keys.release();
            }
            return all;
        };
    }

    /** Encodes a command as clients do. */
    static void write(ByteBuf out, byte[][] args) {
        Reply writer = new Reply(out, false);
        writer.array(args.length);
        for (byte[] word : args) {
            writer.bulk(word);
        }
    }
}
