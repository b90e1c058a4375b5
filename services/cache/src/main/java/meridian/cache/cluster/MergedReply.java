package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The reply to one command, possibly merged from several shards. */
final class MergedReply {
    private final List<ByteBuf> replies;
    private final Replies.Merge merge;
    private final Consumer<ByteBuf> then;
    private final LongConsumer grown;
    private final boolean muted;
    private int missing;
    private long bytes;
    private @Nullable ByteBuf whole;

    /**
     * @param grown called with each change of its size in bytes
     * @param then called as soon as it is complete
     */
    MergedReply(int parts, Replies.Merge merge, boolean muted, LongConsumer grown, Consumer<ByteBuf> then) {
        this.muted = muted;
        this.grown = grown;
        this.replies = new ArrayList<>(Collections.nCopies(parts, Unpooled.EMPTY_BUFFER));
        this.merge = merge;
        this.then = then;
        this.missing = parts;
        if (parts == 0) {
            complete();
        }
    }

    private void complete() {
        ByteBuf merged = merge.of(replies);
        whole = merged;
        replies.clear();
        grown.accept(merged.readableBytes() - bytes);
        then.accept(merged);
    }

    /** Receives one shard's reply. */
    ShardConnection.Taker part(int place) {
        return (reply, last) -> {
            bytes += reply.readableBytes();
            grown.accept(reply.readableBytes());
            replies.set(place, joined(replies.get(place), reply));
            if (last && --missing == 0) {
                complete();
            }
        };
    }

    /** Concatenated, not nested: a subscription has a reply for each of its channels. */
    private static ByteBuf joined(ByteBuf before, ByteBuf next) {
        if (!before.isReadable()) {
            return next;
        }
        CompositeByteBuf all = before instanceof CompositeByteBuf several
                ? several
                : Unpooled.compositeBuffer(Integer.MAX_VALUE).addComponent(true, before);
        return all.addComponent(true, next);
    }

    /** Available only once all parts have arrived. The caller owns it. */
    @Nullable
    ByteBuf whole() {
        return whole;
    }

    /** Whether any part has arrived. */
    boolean isStarted() {
        return bytes > 0 || whole != null;
    }

    /** Whether {@code CLIENT REPLY} has turned it off. */
    boolean isMuted() {
        return muted;
    }

    void release() {
        replies.forEach(ByteBuf::release);
        if (whole != null) {
            whole.release();
        }
    }
}
