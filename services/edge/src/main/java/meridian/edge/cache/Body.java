package meridian.edge.cache;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import meridian.base.Invariant;
import meridian.edge.http.Encoding;
import org.jspecify.annotations.Nullable;

/**
 * The body of a response, which any number of clients read while it arrives. It is kept whole as long as it may be
 * stored. Otherwise it is streamed: it has one reader, which sets the pace, and bytes that it has read are dropped.
 * Thread-safe.
 */
public final class Body {
    /** How far the origin may be ahead of the reader of a streamed body. */
    static final int WINDOW = 32 << 10;

    private static final int CHUNK_MAX = 64 << 10;
    private static final byte[] NOTHING = {};

    private enum State {
        RECEIVING,
        COMPLETE,
        FAILED
    }

    private final BufferBudget budget;
    private final int wholeMax;
    private final List<Reader> readers = new ArrayList<>(0);

    /** Has the bytes from {@link #offset} to {@link #end}. Those never change, so they are sent without a copy. */
    private byte[] array = NOTHING;

    private long offset;
    private long end;
    private boolean isWhole;
    private State state = State.RECEIVING;
    private HttpHeaders trailers = EmptyHttpHeaders.INSTANCE;

    /** Tells the writer that it may continue, or that the body is abandoned. */
    private Runnable onDemand = () -> {};

    private boolean isPaused;

    /** Entries of the memory cache that have it. Their weight includes it, so it is not charged to the budget. */
    private int entries;

    private long charged;

    /** Its compressed forms; one is empty if compressing failed or did not help. */
    private Map<Encoding, CompletableFuture<Optional<Body>>> encodings = Map.of();

    /**
     * @param length -1 if it is unknown
     * @param wholeMax beyond this size it is streamed; -1 to stream it from the start
     */
    Body(BufferBudget budget, long length, int wholeMax) {
        this.budget = budget;
        this.wholeMax = wholeMax;
        this.isWhole = wholeMax >= 0 && length <= wholeMax && budget.hasRoom(length);
        if (isWhole && length > 0) {
            array = new byte[(int) length];
        }
        account();
    }

    /** A complete body. */
    Body(BufferBudget budget, byte[] content) {
        this.budget = budget;
        this.wholeMax = content.length;
        this.array = content;
        this.end = content.length;
        this.isWhole = true;
        this.state = State.COMPLETE;
    }

    /** Readers are not notified before {@link #flush}. */
    synchronized void append(ByteBuf data) {
        int count = data.readableBytes();
        if (end - offset + count > array.length) {
            makeRoom(count);
        }
        data.getBytes(data.readerIndex(), array, (int) (end - offset), count);
        end += count;
    }

    private void makeRoom(int count) {
        long needed = end + count;
        long capacity = Math.min(Math.max(needed, 2L * array.length), wholeMax);
        if (isWhole && (needed > wholeMax || !budget.hasRoom(capacity - array.length))) {
            isWhole = false;
            detachAllButFastest();
        }
        if (isWhole) {
            array = Arrays.copyOf(array, (int) capacity);
        } else {
            long from = slowest();
            byte[] next = new byte[(int) (end - from) + count];
            System.arraycopy(array, (int) (from - offset), next, 0, (int) (end - from));
            array = next;
            offset = from;
        }
        account();
    }

    /** Otherwise a client that does not read would stall the others. */
    private void detachAllButFastest() {
        flush();
        readers.sort(Comparator.comparingLong(reader -> reader.position));
        while (readers.size() > 1) {
            readers.removeFirst().isDetached = true;
        }
    }

    private long slowest() {
        long position = end;
        for (Reader reader : readers) {
            position = Math.min(position, reader.position);
        }
        return position;
    }

    synchronized void flush() {
        for (Reader reader : readers) {
            Runnable waiting = reader.onData;
            reader.onData = null;
            if (waiting != null) {
                waiting.run();
            }
        }
    }

    /** Readers are not notified before {@link #flush}. */
    synchronized void complete(HttpHeaders newTrailers) {
        if (isWhole && end < array.length) {
            array = Arrays.copyOf(array, (int) end);
        }
        trailers = newTrailers;
        state = State.COMPLETE;
        onDemand = () -> {};
        account();
    }

    synchronized void fail() {
        state = State.FAILED;
        isWhole = false;
        account();
        flush();
    }

    /** @param callback is called when the body is writable again or abandoned; it must not block */
    synchronized void onDemand(Runnable callback) {
        onDemand = callback;
    }

    synchronized boolean isWritable() {
        isPaused = !isWhole && end - slowest() >= WINDOW;
        return !isPaused;
    }

    /** Whether further bytes are of no use. */
    synchronized boolean isAbandoned() {
        return !isWhole && readers.isEmpty();
    }

    /** The bytes so far. */
    synchronized long length() {
        return end;
    }

    /** Whether it has all bytes so far. */
    synchronized boolean isWhole() {
        return isWhole;
    }

    /** Null unless it is complete and whole. The array must not be changed. */
    public synchronized byte @Nullable [] content() {
        return isWhole && state == State.COMPLETE ? array : null;
    }

    /** The body must be whole, or not have begun. */
    public synchronized Reader open() {
        Invariant.check(offset == 0, "the beginning of the body was dropped");
        Reader reader = new Reader();
        readers.add(reader);
        account();
        return reader;
    }

    /** @param count 1 when an entry of the memory cache gets this body, -1 when it is removed */
    synchronized void addEntries(int count) {
        entries += count;
        account();
    }

    private void account() {
        long due = entries == 0 && (state == State.RECEIVING || !readers.isEmpty()) ? array.length : 0;
        if (due != charged) {
            budget.charge(due - charged);
            charged = due;
        }
    }

    /** The compressed form, which {@code compress} is to create if it does not exist. */
    synchronized CompletableFuture<Optional<Body>> encoded(
            Encoding encoding, Supplier<CompletableFuture<Optional<Body>>> compress) {
        CompletableFuture<Optional<Body>> known = encodings.get(encoding);
        if (known == null) {
            known = compress.get();
            encodings = encodings.isEmpty() ? new EnumMap<>(Encoding.class) : encodings;
            encodings.put(encoding, known);
        }
        return known;
    }

    /** Bytes of heap, with its compressed forms. */
    synchronized int weight() {
        int weight = array.length;
        for (CompletableFuture<Optional<Body>> encoded : encodings.values()) {
            weight += encoded.getNow(Optional.empty()).map(Body::weight).orElse(0);
        }
        return weight;
    }

    /** One client's position in the body. */
    public final class Reader implements AutoCloseable {
        private long position;
        private boolean isDetached;
        private @Nullable Runnable onData;

        private Reader() {}

        /** Only forward. */
        public void seek(long to) {
            synchronized (Body.this) {
                position = Math.max(position, to);
                signalDemand();
            }
        }

        /**
         * The next bytes before {@code limit}. If there are none the result is null, and unless the reader {@link
         * #hasEnded} the callback is called once when that may have changed; it must not block.
         */
        public @Nullable ByteBuf read(long limit, Runnable callback) {
            synchronized (Body.this) {
                int count = (int) Math.min(Math.min(limit, end) - Math.min(position, end), CHUNK_MAX);
                if (count <= 0 || isDetached) {
                    onData = callback;
                    return null;
                }
                ByteBuf chunk = Unpooled.wrappedBuffer(array, (int) (position - offset), count);
                position += count;
                signalDemand();
                return chunk;
            }
        }

        private void signalDemand() {
            if (state == State.RECEIVING && ((isPaused && isWritable()) || isAbandoned())) {
                onDemand.run();
            }
        }

        /** Whether no more bytes will come. */
        public boolean hasEnded() {
            synchronized (Body.this) {
                return state != State.RECEIVING && position >= end;
            }
        }

        /** Whether the body outgrew the cache and went to another reader. This one needs a request of its own. */
        public boolean isDetached() {
            synchronized (Body.this) {
                return isDetached;
            }
        }

        public boolean hasFailed() {
            synchronized (Body.this) {
                return state == State.FAILED;
            }
        }

        public HttpHeaders trailers() {
            synchronized (Body.this) {
                return trailers;
            }
        }

        @Override
        public void close() {
            synchronized (Body.this) {
                readers.remove(this);
                account();
                signalDemand();
            }
        }
    }
}
