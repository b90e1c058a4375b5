package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Future;
import meridian.cache.engine.ClientOrigin;
import org.jspecify.annotations.Nullable;

/** A client's session with one shard. Separates replies from pushes, and matches replies to requests. */
final class ShardConnection implements Session.Line {
    private static final Set<String> NEWS = Set.of("message", "pmessage", "smessage", "invalidate");

    private final Session.Line client;
    private final Listener primary;
    private final InputBuffer incoming = new InputBuffer();
    private final ReplyReader reader = new ReplyReader();
    private final Deque<PendingRequest> questions = new ArrayDeque<>();
    private @Nullable ClientHandler there;
    private @Nullable ByteBuf requests;
    private boolean receives = true;
    private boolean stopped;

    /** The owner of this connection. */
    interface Listener {
        /** A pushed message. */
        void news(ByteBuf message);

        /** Whether it has subscribed with RESP2, where messages look like replies. */
        boolean mistakesNews();

        /** Whether the shard may produce more replies. */
        boolean acceptsReplies(ShardConnection connection);

        /** Replies have arrived. */
        void run();

        /** The session has closed. */
        void lost(ShardConnection arm);
    }

    /** Takes the replies to a command. */
    @FunctionalInterface
    interface Taker {
        Taker DISCARD = (reply, _) -> reply.release();

        /** @param last whether it is the last reply */
        void take(ByteBuf reply, boolean last);
    }

    private static final class PendingRequest {
        private final Taker taker;
        private final long sequence;
        private int missing;

        private PendingRequest(long sequence, Taker taker, int missing) {
            this.sequence = sequence;
            this.taker = taker;
            this.missing = missing;
        }
    }

    ShardConnection(Session.Line client, Listener primary) {
        this.client = client;
        this.primary = primary;
    }

    void begin(ClientHandler conversation) {
        there = conversation;
    }

    /**
     * @param sequence orders the client's requests across all shards
     * @param replies how many there will be, unless the first one is an error
     */
    void request(long sequence, byte[][] args, int replies, Taker taker) {
        if (requests == null) {
            requests = PooledByteBufAllocator.DEFAULT.buffer();
        }
        Replies.write(requests, args);
        questions.add(new PendingRequest(sequence, taker, replies));
    }

    long oldestPendingRequest() {
        return questions.isEmpty() ? Long.MAX_VALUE : questions.getFirst().sequence;
    }

    boolean isIdle() {
        return questions.isEmpty();
    }

    boolean receives() {
        return receives;
    }

    /** Returns false if there is nothing to send. */
    boolean sendRequests() {
        ByteBuf all = requests;
        if (all == null || there == null) {
            return false;
        }
        requests = null;
        // Receiving may end this connection.
        ClientHandler handler = there;
        handler.receive(all);
        handler.run();
        return true;
    }

    /**
     * Resumes a session that was paused by back-pressure. Returns false if none was, or the client is still not
     * writable.
     */
    boolean resume() {
        if (!stopped || there == null || !isReady()) {
            return false;
        }
        stopped = false;
        there.run();
        return true;
    }

    void end() {
        ClientHandler ended = there;
        there = null;
        if (ended != null) {
            ended.end();
        }
        if (requests != null) {
            requests.release();
            requests = null;
        }
        incoming.release();
    }

    // The session's view of the connection.

    @Override
    public void send(ByteBuf replies) {
        if (there == null) {
            replies.release();
            return;
        }
        incoming.add(replies);
        for (ByteBuf reply = reader.next(incoming.bytes()); reply != null; reply = reader.next(incoming.bytes())) {
            PendingRequest question = questions.peek();
            if (question == null || isNews(reply)) {
                primary.news(reply);
            } else {
                question.missing = Replies.isError(reply) ? 0 : question.missing - 1;
                if (question.missing == 0) {
                    questions.remove();
                }
                question.taker.take(reply, question.missing == 0);
            }
        }
        incoming.trim();
        primary.run();
    }

    private boolean isNews(ByteBuf reply) {
        byte kind = reply.getByte(reply.readerIndex());
        if (kind != '>' && !(kind == '*' && primary.mistakesNews())) {
            return false;
        }
        int name = reply.indexOf(reply.readerIndex(), reply.writerIndex(), (byte) '\n') + 1;
        if (name == reply.writerIndex() || reply.getByte(name) != '$') {
            return false;
        }
        int length = ReplyReader.number(reply, name + 1);
        int text = reply.indexOf(name, reply.writerIndex(), (byte) '\n') + 1;
        return NEWS.contains(reply.toString(text, Math.max(0, length), StandardCharsets.US_ASCII));
    }

    @Override
    public boolean isReady() {
        boolean ready = client.isReady() && primary.acceptsReplies(this);
        stopped |= !ready;
        return ready;
    }

    @Override
    public void listen(boolean on) {
        if (receives != on) {
            receives = on;
            primary.run();
        }
    }

    @Override
    public void close() {
        primary.lost(this);
    }

    @Override
    public ClientOrigin origin() {
        return client.origin();
    }

    @Override
    public Future<?> later(long millis, Runnable task) {
        return client.later(millis, task);
    }
}
