package meridian.edge.proxy;

import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Bytes;

/**
 * Buffer for a request body. Parts wait here until an origin reads them; for a small body the sent parts are kept too,
 * for retries.
 */
final class RequestBody {
    private final long keptMax;
    private final Deque<HttpContent> unsent = new ArrayDeque<>(1);
    private final List<HttpContent> sent = new ArrayList<>(1);
    private long bytes;
    private long heldBytes;
    private boolean whole = true;
    private boolean ended;

    /** @param keptMax the maximum bytes kept for a retry */
    RequestBody(long keptMax) {
        this.keptMax = keptMax;
    }

    /** Takes ownership of the part. */
    void add(HttpContent part) {
        bytes += part.content().readableBytes();
        ended = part instanceof LastHttpContent;
        unsent.add(part);
        heldBytes += ClientMemory.sizeOf(part);
        if (whole && bytes > keptMax) {
            whole = false;
            heldBytes -= sent.stream().mapToLong(ClientMemory::sizeOf).sum();
            sent.forEach(HttpContent::release);
            sent.clear();
        }
    }

    void sendTo(OriginSide origin) {
        for (HttpContent part = unsent.poll(); part != null; part = unsent.poll()) {
            if (whole) {
                sent.add(part);
                origin.write(part.retainedDuplicate());
            } else {
                heldBytes -= ClientMemory.sizeOf(part);
                origin.write(part);
            }
        }
    }

    /** Restarts for another origin; only while the whole body is still buffered. */
    void rewind() {
        for (int i = sent.size() - 1; i >= 0; i--) {
            unsent.addFirst(sent.get(i));
        }
        sent.clear();
    }

    /** A copy for a concurrent attempt. The caller releases it. */
    List<HttpContent> copy() {
        return Stream.concat(sent.stream(), unsent.stream())
                .map(HttpContent::retainedDuplicate)
                .toList();
    }

    /** The content so far; only while the whole body is buffered. */
    Bytes toBytes() {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        Stream.concat(sent.stream(), unsent.stream())
                .forEach(part -> content.writeBytes(ByteBufUtil.getBytes(part.content())));
        return Bytes.wrap(content.toByteArray());
    }

    boolean isWhole() {
        return whole;
    }

    boolean hasEnded() {
        return ended;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the memory of the parts that it still has. */
    long heldBytes() {
        return heldBytes;
    }

    void release() {
        sent.forEach(HttpContent::release);
        sent.clear();
        unsent.forEach(HttpContent::release);
        unsent.clear();
        heldBytes = 0;
        whole = false;
    }
}
