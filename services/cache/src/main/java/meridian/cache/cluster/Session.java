package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.concurrent.Future;
import meridian.access.Caller;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's session, local or forwarded. Runs the received commands, and sends their replies in batches. A client that
 * does not read its replies is not read from until it does.
 */
public final class Session implements ClientHandler, Client.Outlet {
    /** Replies are batched up to this many bytes. */
    private static final int TOGETHER_MAX = 256 << 10;

    private static final int ROOM = 2 << 10;

    /** The memory of an empty session. */
    private static final int BASE_BYTES = ROOM + (1 << 10);

    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private final Cache cache;
    private final Line line;
    private final RequestDecoder decoder;
    private final Client client;
    private final InputBuffer incoming = new InputBuffer();
    private final ClientMemory.Account account;
    private final int repliesMax;
    private ByteBuf outgoing;
    private boolean running;
    private boolean ended;

    /** The transport between a session and its client. */
    public interface Line {
        void send(ByteBuf replies);

        /** Whether the client is writable. When it is again, {@link Session#run} must be called. */
        boolean isReady();

        /** Pauses or resumes reading. */
        void listen(boolean on);

        /** After pending output. */
        void close();

        String address();

        boolean isLocal();

        /** The node that the client is connected to; empty for this one. */
        default String node() {
            return "";
        }

        /** Schedules a task on the cache's thread. */
        Future<?> later(long millis, Runnable task);
    }

    Session(Cache cache, Line line, CacheCluster.Around around, Caller caller) {
        this.cache = cache;
        this.line = line;
        this.decoder = new RequestDecoder(around.requestMax());
        this.account = around.clientMemory().open(this, line);
        this.repliesMax = Math.clamp(2L * around.requestMax(), Reply.BYTES_MAX, Integer.MAX_VALUE);
        this.outgoing = fresh();
        this.client = cache.connect(this);
        client.setCaller(caller);
    }

    private ByteBuf fresh() {
        return PooledByteBufAllocator.DEFAULT.directBuffer(ROOM, repliesMax);
    }

    @Override
    public void receive(ByteBuf more) {
        if (ended) {
            more.release();
        } else {
            cache.counts().transferred(more.readableBytes(), 0);
            incoming.add(more);
        }
    }

    /** Received bytes that have not been run yet. */
    int waitingBytes() {
        return incoming.bytes().readableBytes();
    }

    /** Runs all received commands, until one blocks or the client is not writable. */
    @Override
    public void run() {
        if (running || ended) {
            return;
        }
        running = true;
        try {
            cache.tick();
            while (!ended && !client.isClosing() && !cache.isWaiting(client) && line.isReady()) {
                byte[][] args = decoder.next(incoming.bytes(), cache.isUnauthenticated(client));
                if (args == null) {
                    break;
                }
                if (args.length > 0) {
                    cache.run(client, args);
                }
                if (cache.isFlushDue()) {
                    cache.flush();
                } else if (outgoing.readableBytes() > TOGETHER_MAX) {
                    flush();
                }
            }
        } catch (RequestDecoder.Malformed e) {
            client.reply().error("ERR Protocol error: " + e.getMessage());
            client.close();
            flush();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Such as replies that need too much memory. Other clients continue.
            LOG.warn("Disconnected {} because its command failed", line.address(), e);
            line.close();
        } finally {
            running = false;
        }
        cache.flush();
        incoming.trim();
        account.update(BASE_BYTES + incoming.heldBytes() + decoder.heldBytes() + client.heldBytes());
        line.listen(!ended && !cache.isWaiting(client) && line.isReady());
    }

    @Override
    public void end() {
        if (!ended) {
            ended = true;
            account.close();
            cache.disconnect(client);
            client.end();
            decoder.release();
            incoming.release();
            outgoing.release();
        }
    }

    // The cache's view of the session.

    @Override
    public ByteBuf buffer() {
        return outgoing;
    }

    @Override
    public void flush() {
        if (ended) {
            return;
        }
        if (client.reply().hasOverflowed()) {
            // Pushed messages.
            client.close();
        } else if (outgoing.isReadable()) {
            ByteBuf full = outgoing;
            outgoing = fresh();
            client.renew();
            cache.counts().transferred(0, full.readableBytes());
            line.send(full);
        }
        if (client.isClosing()) {
            line.close();
        }
    }

    @Override
    public void resume() {
        line.later(0, this::run);
    }

    @Override
    public Future<?> later(long millis, Runnable task) {
        return line.later(millis, task);
    }

    @Override
    public void close() {
        line.close();
    }

    @Override
    public String address() {
        return line.address();
    }

    @Override
    public boolean isLocal() {
        return line.isLocal();
    }

    @Override
    public String node() {
        return line.node();
    }
}
