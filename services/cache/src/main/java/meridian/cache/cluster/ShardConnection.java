package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** A client's session with one shard: tells replies from what nobody has asked for, and who waits for which. */
final class ShardConnection implements Session.Line {
    private static final Set<String> NEWS = Set.of("message", "pmessage", "smessage", "invalidate");

    private final Session.Line client;
    private final Owner owner;
    private final InputBuffer incoming = new InputBuffer();
    private final ReplyReader reader = new ReplyReader();
    private final Deque<Question> questions = new ArrayDeque<>();
    private @Nullable ClientHandler there;
    private @Nullable ByteBuf requests;
    private boolean hears = true;
    private boolean stopped;

    /** Who has this arm. */
    interface Owner {
        /** What came without a question. */
        void news(ByteBuf message);

        /** Has it subscribed to something, in the version in which messages look like replies? */
        boolean mistakesNews();

        /** Some replies have come. */
        void run();

        /** The session is over. */
        void lost(ShardConnection arm);
    }

    /** Takes the replies to a command. */
    @FunctionalInterface
    interface Taker {
        Taker DISCARD = (reply, _) -> reply.release();

        /** @param last does no other one follow? */
        void take(ByteBuf reply, boolean last);
    }

    private static final class Question {
        private final Taker taker;
        private int missing;

        private Question(Taker taker, int missing) {
            this.taker = taker;
            this.missing = missing;
        }
    }

    ShardConnection(Session.Line client, Owner owner) {
        this.client = client;
        this.owner = owner;
    }

    void begin(ClientHandler conversation) {
        there = conversation;
    }

    /** @param replies how many there will be, unless the first one is an error */
    void ask(byte[][] args, int replies, Taker taker) {
        if (requests == null) {
            requests = PooledByteBufAllocator.DEFAULT.buffer();
        }
        Replies.write(requests, args);
        questions.add(new Question(taker, replies));
    }

    boolean isIdle() {
        return questions.isEmpty();
    }

    boolean hears() {
        return hears;
    }

    /** Returns false if there is nothing to send. */
    boolean sendRequests() {
        ByteBuf all = requests;
        if (all == null || there == null) {
            return false;
        }
        requests = null;
        there.receive(all);
        there.run();
        return true;
    }

    /** Lets the session go on that stopped because the client did not read. Returns false if none did, or it still does not. */
    boolean resume() {
        if (!stopped || there == null || !client.isReady()) {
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

    // What the session sees of it.

    @Override
    public void send(ByteBuf replies) {
        if (there == null) {
            replies.release();
            return;
        }
        incoming.add(replies);
        for (ByteBuf reply = reader.next(incoming.bytes()); reply != null; reply = reader.next(incoming.bytes())) {
            Question question = questions.peek();
            if (question == null || isNews(reply)) {
                owner.news(reply);
            } else {
                question.missing = Replies.isError(reply) ? 0 : question.missing - 1;
                if (question.missing == 0) {
                    questions.remove();
                }
                question.taker.take(reply, question.missing == 0);
            }
        }
        incoming.trim();
        owner.run();
    }

    private boolean isNews(ByteBuf reply) {
        byte kind = reply.getByte(reply.readerIndex());
        if (kind != '>' && !(kind == '*' && owner.mistakesNews())) {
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
        stopped |= !client.isReady();
        return client.isReady();
    }

    @Override
    public void listen(boolean on) {
        if (hears != on) {
            hears = on;
            owner.run();
        }
    }

    @Override
    public void close() {
        owner.lost(this);
    }

    @Override
    public String address() {
        return client.address();
    }

    @Override
    public boolean isLocal() {
        return client.isLocal();
    }

    @Override
    public Future<?> later(long millis, Runnable task) {
        return client.later(millis, task);
    }
}
