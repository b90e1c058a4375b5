package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import meridian.access.Caller;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.ClientOrigin;
import meridian.cache.engine.Reply;
import meridian.server.Tasks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's session, local or forwarded. Runs the received commands, and sends their replies in batches. A client that
 * does not read its replies is not read from until it does.
 */
public final class Session implements ClientHandler, Client.Outlet {
    /** The node moves a key in one command, although it may have grown through many. */
    public static final int NODE_REQUEST_BYTES_MAX = 512 << 20;

    /** Replies are batched up to this many bytes. */
    private static final int TOGETHER_MAX = 256 << 10;

    private static final int ROOM = 2 << 10;

    /** A client with more uncommitted output is not read from. */
    private static final int HELD_MAX = 16 * ROOM;

    /** The memory of an empty session. */
    private static final int BASE_BYTES = ROOM + (1 << 10);

    private static final Logger LOG = LoggerFactory.getLogger(Session.class);

    private final Cache cache;
    private final Line line;
    private final CommandBatch commands;
    private final BooleanSupplier unauthenticated;
    private final Client client;
    private final InputBuffer incoming = new InputBuffer();
    private final ClientMemory.Account account;
    private final int repliesMax;

    /** Output that waits until the writes before it are committed. */
    private final Deque<ByteBuf> held = new ArrayDeque<>(0);

    private long heldBytes;
    private ByteBuf outgoing;
    private long holds;
    private boolean running;
    private boolean ended;

    /** The transport between a session and its client. */
    public interface Line {
        void send(ByteBuf replies);

        /** Returns whether the client is writable. When it is again, {@link Session#run} must be called. */
        boolean isReady();

        /** Pauses or resumes reading. */
        void listen(boolean on);

        /** Closes the connection after pending output has been sent. */
        void close();

        ClientOrigin origin();

        /** Schedules a task on the session's thread. Any thread may call it. */
        Future<?> later(long millis, Runnable task);
    }

    Session(Cache cache, Line line, CacheCluster.Around around, Caller caller) {
        this.cache = cache;
        this.line = line;

        this.account = around.clientMemory().open(this::end, line);
        int requestMax = caller instanceof Caller.Node ? NODE_REQUEST_BYTES_MAX : around.requestMax();
        this.repliesMax = Math.clamp(2L * around.requestMax(), Reply.BYTES_MAX, Integer.MAX_VALUE);
        this.outgoing = fresh();
        this.client = cache.connect(this);
        this.commands =
                new CommandBatch(requestMax, batch -> client.database().keys().prefetch(batch));
        this.unauthenticated = () -> cache.isUnauthenticated(client);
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

    /** Returns the number of received bytes that have not been decoded yet. */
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
            while (!ended && !client.isClosing() && mayContinue()) {
                byte[][] args = commands.next(incoming.bytes(), unauthenticated);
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
            LOG.warn(
                    "Disconnected {} because its command failed: {}",
                    line.origin().address(),
                    e.toString());
            Tasks.report(e);
            line.close();
        } finally {
            running = false;
        }
        cache.flush();
        incoming.trim();
        updateAccount();
        line.listen(!ended && mayContinue());
    }

    private void updateAccount() {
        account.update(BASE_BYTES + heldBytes + incoming.heldBytes() + commands.heldBytes() + client.heldBytes());
    }

    private boolean mayContinue() {
        return heldBytes <= HELD_MAX && !cache.isWaiting(client) && line.isReady();
    }

    @Override
    public void end() {
        if (!ended) {
            ended = true;
            account.close();
            cache.disconnect(client);
            client.end();
            commands.release();
            incoming.release();
            outgoing.release();
            held.forEach(ByteBuf::release);
            held.clear();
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
            if (held.isEmpty() && !cache.persistence().holdsReplies()) {
                line.send(full);
            } else {
                hold(full);
            }
        }
        if (client.isClosing() && held.isEmpty()) {
            line.close();
        }
    }

    private void hold(ByteBuf output) {
        held.add(output);
        heldBytes += output.capacity();
        long number = holds++;
        cache.persistence().afterCommit(() -> release(number));
        if (!running && heldBytes > HELD_MAX) {
            // Pushed messages count towards the client's memory too.
            line.later(0, this::updateAccount);
        }
    }

    private void release(long number) {
        // Earlier output is still here if its primary has stepped down.
        if (ended || number != holds - held.size()) {
            return;
        }
        boolean paused = heldBytes > HELD_MAX;
        ByteBuf output = held.remove();
        heldBytes -= output.capacity();
        line.send(output);
        if (client.isClosing() && held.isEmpty()) {
            line.close();
        } else if (paused) {
            resume();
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
    public ClientOrigin origin() {
        return line.origin();
    }
}
