package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import meridian.cache.engine.Args;
import org.jspecify.annotations.Nullable;

/**
 * Decodes several commands of a pipeline before the first one runs, so that their keys can be prefetched together. The commands and
 * a protocol error are still returned in their order.
 */
final class CommandBatch {
    private static final int COMMANDS_MAX = 16;

    /** No further command is decoded after this many bytes. */
    private static final int BYTES_MAX = 16 << 10;

    private final RequestDecoder decoder;
    private final Consumer<Collection<byte[][]>> prefetch;
    private final Deque<byte[][]> commands = new ArrayDeque<>(1);
    private RequestDecoder.@Nullable Malformed error;

    CommandBatch(int requestBytesMax, Consumer<Collection<byte[][]>> prefetch) {
        this.decoder = new RequestDecoder(requestBytesMax);
        this.prefetch = prefetch;
    }

    /** Returns the next complete command, or null. Nothing is decoded ahead before a login, since the login raises the limits for the next command. */
    byte @Nullable [][] next(ByteBuf in, BooleanSupplier unauthenticated) throws RequestDecoder.Malformed {
        if (commands.isEmpty() && error == null && in.isReadable()) {
            if (unauthenticated.getAsBoolean()) {
                return decoder.next(in, true);
            }
            decodeAhead(in);
        }
        if (commands.isEmpty() && error != null) {
            throw error;
        }
        return commands.poll();
    }

    private void decodeAhead(ByteBuf in) {
        int start = in.readerIndex();
        try {
            while (commands.size() < COMMANDS_MAX && in.readerIndex() - start < BYTES_MAX) {
                byte[][] command = decoder.next(in, false);
                if (command == null) {
                    break;
                }
                commands.add(command);
            }
        } catch (RequestDecoder.Malformed e) {
            error = e;
        }
        if (commands.size() > 1) {
            prefetch.accept(commands);
        }
    }

    /** Returns the memory of the commands that have not been returned yet. */
    long heldBytes() {
        long bytes = decoder.heldBytes();
        for (byte[][] command : commands) {
            for (byte[] word : command) {
                bytes += word.length + Args.OVERHEAD;
            }
        }
        return bytes;
    }

    void release() {
        commands.clear();
        decoder.release();
    }
}
