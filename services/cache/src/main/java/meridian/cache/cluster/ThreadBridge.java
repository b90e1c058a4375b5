package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.cache.engine.ClientOrigin;
import org.jspecify.annotations.Nullable;

/** Connects a client to a shard on another thread. This class runs on the client's thread, {@link ShardSide} on the shard's. */
final class ThreadBridge implements ClientHandler {
    private final Session.Line client;
    private final Executor clientThread;
    private final Executor shardThread;
    private final Pipe requests;
    private final Pipe replies;
    private final ShardSide shard;
    private boolean ended;

    /** @param open is called on the shard's thread; empty if the shard has lost its primary meanwhile */
    ThreadBridge(
            Session.Line client,
            EventLoop clientLoop,
            EventLoop shardLoop,
            ClientMemory memory,
            Function<Session.Line, Optional<ClientHandler>> open) {
        this.client = client;
        this.clientThread = CacheThreads.direct(clientLoop);
        this.shardThread = CacheThreads.direct(shardLoop);
        this.shard = new ShardSide(shardLoop, client.origin());
        this.requests = new Pipe(clientThread, shardThread, memory, this::end, client);
        this.replies = new Pipe(shardThread, clientThread, memory, shard::close, shard);
        shardThread.execute(() -> open.apply(shard).ifPresentOrElse(opened -> shard.handler = opened, shard::close));
    }

    @Override
    public void receive(ByteBuf data) {
        requests.send(data, shard::receive);
        updateReading();
    }

    private void updateReading() {
        if (!ended) {
            client.listen(requests.hasCapacity());
        }
    }

    private void deliver(ByteBuf data) {
        if (!ended) {
            client.send(data);
            run();
        }
    }

    @Override
    public void run() {
        if (client.isReady()) {
            replies.acknowledge(shard::run);
        }
    }

    @Override
    public void end() {
        if (!ended) {
            ended = true;
            requests.account.close();
            replies.discard();
            shardThread.execute(shard::close);
        }
    }

    /**
     * Carries the data of one direction, with flow control. Unacknowledged data is on the heap, and counts as client
     * memory.
     */
    private static final class Pipe {
        private static final int WINDOW = 256 << 10;
        private static final int MESSAGE_OVERHEAD = 128;

        private final Executor sender;
        private final Executor receiver;
        private final ClientMemory.Account account;
        private final Queue<byte[]> queue = new ConcurrentLinkedQueue<>();
        private volatile boolean discarded;

        /** The bytes in flight. Only the sender's thread uses it. */
        private long unacknowledged;

        /** The bytes received since the last acknowledgement. Only the receiver's thread uses it. */
        private long received;

        Pipe(Executor sender, Executor receiver, ClientMemory memory, Runnable onEviction, Session.Line owner) {
            this.sender = sender;
            this.receiver = receiver;
            this.account = memory.open(
                    () -> {
                        discard();
                        onEviction.run();
                    },
                    owner);
        }

        /** Frees the queued data without waiting for the receiver. Any thread may call it. */
        void discard() {
            discarded = true;
            queue.clear();
        }

        void send(ByteBuf data, Consumer<ByteBuf> to) {
            long size = (long) data.readableBytes() + MESSAGE_OVERHEAD;
            if (!discarded) {
                queue.add(ByteBufUtil.getBytes(data));
            }
            data.release();
            receiver.execute(() -> {
                byte[] bytes = queue.poll();
                if (bytes != null && !discarded) {
                    received += size;
                    to.accept(Unpooled.wrappedBuffer(bytes));
                }
            });
            add(size);
        }

        boolean hasCapacity() {
            return unacknowledged < WINDOW;
        }

        /** @param resume runs on the sender's thread */
        void acknowledge(Runnable resume) {
            long size = received;
            if (size >= WINDOW / 2) {
                received = 0;
                sender.execute(() -> {
                    add(-size);
                    resume.run();
                });
            }
        }

        private void add(long size) {
            unacknowledged += size;
            // Within the window it has usually been processed already.
            account.update(hasCapacity() ? 0 : unacknowledged);
        }
    }

    private final class ShardSide implements Session.Line {
        private final EventLoop loop;
        private final ClientOrigin origin;
        private @Nullable ClientHandler handler;
        private boolean closed;

        ShardSide(EventLoop loop, ClientOrigin origin) {
            this.loop = loop;
            this.origin = origin;
        }

        void receive(ByteBuf data) {
            if (handler != null && !closed) {
                handler.receive(data);
                run();
            }
        }

        void run() {
            if (handler != null && !closed) {
                handler.run();
            }
        }

        @Override
        public void send(ByteBuf data) {
            replies.send(data, ThreadBridge.this::deliver);
        }

        @Override
        public boolean isReady() {
            return replies.hasCapacity();
        }

        @Override
        public void listen(boolean on) {
            if (on) {
                requests.acknowledge(ThreadBridge.this::updateReading);
            }
        }

        /** Ends the session at once, so that no queued command runs on a former primary. */
        @Override
        public void close() {
            if (!closed) {
                closed = true;
                replies.account.close();
                if (handler != null) {
                    handler.end();
                }
                clientThread.execute(client::close);
            }
        }

        @Override
        public ClientOrigin origin() {
            return origin;
        }

        @Override
        public Future<?> later(long millis, Runnable task) {
            return loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }
}
