package meridian.messaging.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import java.util.function.BooleanSupplier;
import meridian.messaging.route.FlowControl;

/**
 * Limits what clients can add while the queues to other nodes are backed up. A publisher is paused only after a read has
 * shown where its messages go, and many full reads would overflow the queues; so reads are then small.
 */
@SuppressWarnings("deprecation") // Netty has no other type for the handle.
final class Admission extends AdaptiveRecvByteBufAllocator implements FlowControl.Sink {
    private static final int SMALL_READ = 512;
    private static final int STALL_MILLIS = 2_000;

    /** Each may hold the rest of a full read, so beyond this number reads are small too. */
    private static final int PAUSED_MAX = 32;

    private final BooleanSupplier backedUp;
    private int paused;

    Admission(BooleanSupplier backedUp) {
        this.backedUp = backedUp;
        maxMessagesPerRead(16);
    }

    @Override
    public RecvByteBufAllocator.Handle newHandle() {
        return new RecvByteBufAllocator.DelegatingHandle(super.newHandle()) {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return paused > PAUSED_MAX || backedUp.getAsBoolean()
                        ? allocator.ioBuffer(SMALL_READ)
                        : super.allocate(allocator);
            }
        };
    }

    /** Counts the clients that have used up their turn. */
    void countPaused(int change) {
        paused += change;
    }

    @Override
    public void flush() {}

    /** For a client that is in the middle of a large message. */
    @Override
    public int stallMillis() {
        return backedUp.getAsBoolean() ? STALL_MILLIS : 0;
    }
}
