package meridian.edge.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import meridian.edge.http.RequestDecoder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory that the client connections of one event loop hold together, with their requests. At the limit it closes those that
 * hold the most. Other ports close the oldest ({@link meridian.server.ConnectionBuffers}), but here those are ordinary WebSockets and
 * downloads. Only the loop's thread uses it, and all sizes are estimates.
 */
final class ClientMemory {
    static final int HTTP1_CONNECTION_BYTES = 2 << 10;
    static final int MULTIPLEXED_CONNECTION_BYTES = 8 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ClientMemory.class);
    private static final int REQUEST_BYTES = 1 << 10;
    private static final long BODY_PART_BYTES = 128;

    private final LongSupplier bytesMax;
    private final Set<Account> open = new HashSet<>();
    private long openBytes;

    /** An evicted connection keeps its memory until the loop has read from all other connections that are ready. */
    private long evictedBytes;

    private long evictions;

    ClientMemory(LongSupplier bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the size of a request's head, or of a part of its body. */
    static long sizeOf(Object message) {
        return switch (message) {
            case HttpRequest head -> REQUEST_BYTES + 2L * head.uri().length() + sizeOfHeaders(head.headers());
            case LastHttpContent last -> sizeOfContent(last) + sizeOfHeaders(last.trailingHeaders());
            case HttpContent part -> sizeOfContent(part);
            default -> 0;
        };
    }

    private static long sizeOfContent(HttpContent part) {
        return BODY_PART_BYTES + part.content().readableBytes();
    }

    private static long sizeOfHeaders(HttpHeaders headers) {
        long bytes = 0;
        for (Iterator<Map.Entry<CharSequence, CharSequence>> all = headers.iteratorCharSequence(); all.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = all.next();
            bytes += RequestDecoder.HEADER_BYTES
                    + header.getKey().length()
                    + header.getValue().length();
        }
        return bytes;
    }

    /** Counts a connection until it closes. Call it before the protocol's handlers are added. */
    Account open(Channel connection, int bytes) {
        Account account = new Account(connection);
        open.add(account);
        connection.pipeline().addLast(account);
        connection.closeFuture().addListener(_ -> account.closed());
        account.charge(bytes);
        return account;
    }

    /** Frees a tenth of the limit, so that the connections are not sorted again for each request. */
    private void evictLargest() {
        if (Long.bitCount(++evictions) == 1) {
            LOG.warn(
                    "Clients have used up http.memory ({} times so far): closing the connections that hold the most",
                    evictions);
        }
        long target = bytesMax.getAsLong() / 10 * 9;
        Iterator<Account> largest = open.stream()
                .sorted(Comparator.comparingLong(account -> -account.bytes))
                .toList()
                .iterator();
        while (openBytes > target && largest.hasNext()) {
            largest.next().evict();
        }
    }

    /** The memory of one connection. */
    final class Account extends ChannelInboundHandlerAdapter {
        private final Channel connection;
        private long bytes;
        private boolean isOpen = true;

        private Account(Channel connection) {
            this.connection = connection;
        }

        /** @param more negative to return memory */
        void charge(long more) {
            if (isOpen) {
                bytes += more;
                openBytes += more;
                if (more > 0 && openBytes > bytesMax.getAsLong()) {
                    evictLargest();
                }
            }
        }

        private void closed() {
            if (open.remove(this)) {
                isOpen = false;
                openBytes -= bytes;
            }
        }

        private void evict() {
            if (isOpen) {
                closed();
                evictedBytes += bytes;
                // This bypasses the handlers of TLS and HTTP/2, which would wait for the client.
                connection.pipeline().firstContext().close();
                connection.eventLoop().execute(() -> evictedBytes -= bytes);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (evictedBytes > bytesMax.getAsLong() / 2) {
                ReferenceCountUtil.release(message);
                evict();
            } else {
                context.fireChannelRead(message);
            }
        }
    }
}
