package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CallerText;
import meridian.cache.engine.ClientOrigin;
import meridian.net.Service;
import meridian.net.Transport;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;

/**
 * Proxy for clients whose session is on another node. Their traffic crosses the inter-node link in acknowledged chunks,
 * so a client that does not read blocks only itself. On both nodes a client is handled by its shard's thread.
 */
final class ForwardingProxy {
    /** Carries requests from the client's node to the primary. */
    private static final Service THERE = Service.named("cache-request", Service.Lane.BULK);

    private static final Service BACK = Service.named("cache-reply", Service.Lane.BULK);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PIECE = 128 << 10;
    private static final int UNCONFIRMED_MAX = 1 << 20;

    private static final long OPEN_RETRY_MILLIS = 50;
    private static final int OPEN_RETRIES = 60;

    private static final byte[] CONFIRMED = {};

    private static final int OPEN = 0;
    private static final int DATA = 1;
    private static final int CLOSE = 2;

    private final Transport links;
    private final CacheThreads threads;
    private final List<Cache> caches;
    private final CacheCluster.Around around;
    private final Map<Long, Passed> passed = new ConcurrentHashMap<>();
    private final Map<Visitor, RemoteLine> visitors = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private IntPredicate isPrimary = _ -> false;

    private record Visitor(NodeId from, long id) {}

    /** @param caches one for each shard */
    ForwardingProxy(Transport links, CacheThreads threads, List<Cache> caches, CacheCluster.Around around) {
        this.links = links;
        this.threads = threads;
        this.caches = caches;
        this.around = around;
    }

    /** @param primary whether this node is the shard's primary; otherwise no session is opened here */
    void start(IntPredicate primary) {
        isPrimary = primary;
        links.serve(THERE, this::receiveRequest);
        links.serve(BACK, (_, message) -> receiveReply(message));
    }

    private static ByteWriter message(long id, int kind, int capacity) {
        return new ByteWriter(capacity + Long.BYTES * 2).varint(id).u8(kind);
    }

    /** Sends chunks in order, and tracks the bytes in flight. */
    abstract class Pieces {
        final int shard;
        final EventLoop loop;
        private final NodeId to;
        private final Service service;
        private final long id;
        private int unconfirmed;

        Pieces(NodeId to, Service service, long id, int shard) {
            this.shard = shard;
            this.loop = threads.of(shard);
            this.to = to;
            this.service = service;
            this.id = id;
        }

        final void sendAll(ByteBuf data) {
            while (data.isReadable()) {
                byte[] piece = new byte[Math.min(PIECE, data.readableBytes())];
                data.readBytes(piece);
                send(message(id, DATA, piece.length).raw(piece).toArray(), piece.length);
            }
            data.release();
        }

        final void send(byte[] message, int length) {
            unconfirmed += length;
            links.call(to, service, message, TIMEOUT)
                    .whenComplete((_, failure) -> loop.execute(() -> {
                        unconfirmed -= length;
                        if (failure != null) {
                            broken();
                        } else if (length > 0 && hasCapacity()) {
                            ready();
                        }
                    }));
        }

        final boolean hasCapacity() {
            return unconfirmed < UNCONFIRMED_MAX;
        }

        /** Called when the window is open again. */
        abstract void ready();

        /** Called when the peer is gone. */
        abstract void broken();
    }

    // On the client's node.

    /** A client whose session is elsewhere. */
    private final class Passed extends Pieces implements ClientHandler {
        private final long id;
        private final Session.Line client;

        Passed(NodeId primary, int shard, long id, Session.Line client) {
            super(primary, THERE, id, shard);
            this.id = id;
            this.client = client;
        }

        @Override
        public void receive(ByteBuf data) {
            sendAll(data);
            client.listen(hasCapacity());
        }

        @Override
        public void run() {
            // Input was forwarded immediately.
        }

        void handle(int kind, ByteBuf data) {
            if (kind == DATA && passed.containsKey(id)) {
                client.send(data);
            } else if (passed.remove(id) != null) {
                client.close();
            }
        }

        @Override
        void ready() {
            client.listen(true);
        }

        @Override
        void broken() {
            if (passed.containsKey(id)) {
                end();
                client.close();
            }
        }

        @Override
        public void end() {
            if (passed.remove(id) != null) {
                send(message(id, CLOSE, 0).toArray(), 0);
            }
        }
    }

    ClientHandler pass(NodeId primary, int shard, Session.Line client, Caller caller) {
        Passed next = new Passed(primary, shard, lastId.incrementAndGet(), client);
        passed.put(next.id, next);
        next.send(
                message(next.id, OPEN, client.origin().address().length())
                        .varint(shard)
                        .text(client.origin().address())
                        .bool(client.origin().isLocal())
                        .text(CallerText.format(caller))
                        .bool(client.origin().isLinked())
                        .toArray(),
                0);
        return next;
    }

    private CompletableFuture<byte[]> receiveReply(byte[] message) {
        ByteReader in = new ByteReader(message);
        Passed client = passed.get(in.varint());
        return client == null
                ? CompletableFuture.completedFuture(CONFIRMED)
                : Tasks.run(() -> client.handle(in.u8(), rest(in, message)), client.loop)
                        .thenApply(_ -> CONFIRMED);
    }

    private static ByteBuf rest(ByteReader in, byte[] message) {
        return Unpooled.wrappedBuffer(message, in.position(), message.length - in.position());
    }

    // On the primary.

    /** Runs on the link's thread. Only a client's first message names its shard. */
    private CompletableFuture<byte[]> receiveRequest(NodeId from, byte[] message) {
        ByteReader in = new ByteReader(message);
        Visitor visitor = new Visitor(from, in.varint());
        int kind = in.u8();
        if (kind == OPEN) {
            int shard = in.number();
            String address = in.text();
            boolean isLocal = in.bool();
            String caller = in.text();
            // Nodes of version 1.0.0 have no links.
            boolean isLinked = in.hasMore() && in.bool();
            visitors.put(
                    visitor,
                    new RemoteLine(visitor, shard, new ClientOrigin(address, isLocal, from.name(), isLinked), caller));
        }
        RemoteLine line = visitors.get(visitor);
        if (line != null) {
            return Tasks.supply(() -> line.handle(kind, in, message), line.loop).thenCompose(taken -> taken);
        }
        if (kind == DATA) {
            // It was closed meanwhile.
            links.call(from, BACK, message(visitor.id, CLOSE, 0).toArray(), TIMEOUT);
        }
        return CompletableFuture.completedFuture(CONFIRMED);
    }

    private final class RemoteLine extends Pieces implements Session.Line {
        private final Visitor visitor;
        private final ClientOrigin origin;
        private final String callerText;
        private final List<CompletableFuture<byte[]>> unanswered = new ArrayList<>();

        /** The input that has arrived before the session. It is not acknowledged yet, and counts as client memory. */
        private final List<ByteBuf> early = new ArrayList<>();

        private ClientMemory.@Nullable Account earlyAccount;
        private long earlyBytes;
        private boolean listening = true;
        private boolean closed;
        private @Nullable Session session;

        RemoteLine(Visitor visitor, int shard, ClientOrigin origin, String callerText) {
            super(visitor.from, BACK, visitor.id, shard);
            this.visitor = visitor;
            this.origin = origin;
            this.callerText = callerText;
        }

        CompletableFuture<byte[]> handle(int kind, ByteReader in, byte[] message) {
            if (kind == CLOSE) {
                broken();
            } else if (closed) {
                send(message(visitor.id, CLOSE, 0).toArray(), 0);
            } else if (kind == DATA && session == null) {
                return keep(rest(in, message));
            } else if (kind == DATA) {
                session().receive(rest(in, message));
                session().run();
                return taken();
            } else if (shard < caches.size()) {
                open(CallerText.parse(callerText), OPEN_RETRIES);
            } else {
                close();
            }
            return CompletableFuture.completedFuture(CONFIRMED);
        }

        /** Keeps input until there is a session, and returns its acknowledgement. */
        private CompletableFuture<byte[]> keep(ByteBuf input) {
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            unanswered.add(response);
            early.add(input);
            earlyBytes += input.readableBytes();
            if (earlyAccount == null) {
                earlyAccount = around.clientMemory().open(this::dropEarly, this);
            }
            earlyAccount.update(earlyBytes);
            return response;
        }

        private void dropEarly() {
            early.clear();
            if (earlyAccount != null) {
                earlyAccount.close();
            }
        }

        /** The client's node may learn of a new primary before that serves, so the client waits here for a while. */
        private void open(Caller caller, int retries) {
            if (closed) {
                return;
            }
            if (isPrimary.test(shard)) {
                session = new Session(caches.get(shard), this, around, caller);
                early.forEach(session::receive);
                dropEarly();
                confirm();
                session().run();
            } else if (retries > 0) {
                later(OPEN_RETRY_MILLIS, () -> open(caller, retries - 1));
            } else {
                close();
            }
        }

        Session session() {
            return Objects.requireNonNull(session);
        }

        @Override
        public void send(ByteBuf replies) {
            sendAll(replies);
        }

        @Override
        public boolean isReady() {
            return hasCapacity();
        }

        /**
         * Returns the acknowledgement of a chunk. While the session is blocked, further input is not acknowledged, and
         * so no longer read.
         */
        CompletableFuture<byte[]> taken() {
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            unanswered.add(response);
            if (listening || session().waitingBytes() < UNCONFIRMED_MAX) {
                confirm();
            }
            return response;
        }

        private void confirm() {
            unanswered.forEach(response -> response.complete(CONFIRMED));
            unanswered.clear();
        }

        @Override
        public void listen(boolean on) {
            listening = on;
            if (on) {
                confirm();
            }
        }

        @Override
        void ready() {
            session().run();
        }

        @Override
        void broken() {
            closed = true;
            visitors.remove(visitor, this);
            dropEarly();
            if (session != null) {
                session.end();
            }
            confirm();
        }

        @Override
        public void close() {
            if (visitors.remove(visitor, this)) {
                send(message(visitor.id, CLOSE, 0).toArray(), 0);
            }
            broken();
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

    /** Disconnects all clients of a shard, so that they find its new primary. Those that wait for this node to become it stay. */
    void closeAll(int shard) {
        List.copyOf(passed.values()).stream()
                .filter(each -> each.shard == shard)
                .forEach(Passed::broken);
        List.copyOf(visitors.values()).stream()
                .filter(each -> each.shard == shard && each.session != null)
                .forEach(RemoteLine::close);
    }
}
