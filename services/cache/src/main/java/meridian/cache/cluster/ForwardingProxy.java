package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.NodeId;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CallerText;
import meridian.net.Service;
import meridian.net.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Clients of one node whose session is on another one: what they send and what they get goes over the link between the nodes, in
 * pieces, each of which is confirmed. So whoever does not read holds up only its own.
 */
final class ForwardingProxy {
    /** From the node that the client is at to the owner. */
    private static final Service THERE = new Service(50, "cache-request", Service.Lane.BULK);

    private static final Service BACK = new Service(51, "cache-reply", Service.Lane.BULK);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int PIECE = 128 << 10;
    private static final int UNCONFIRMED_MAX = 1 << 20;

    private static final byte[] CONFIRMED = {};

    private static final int OPEN = 0;
    private static final int DATA = 1;
    private static final int CLOSE = 2;

    private final Transport links;
    private final EventLoop loop;
    private final List<Cache> caches;
    private final CacheCluster.Around around;
    private final Map<Long, Passed> passed = new HashMap<>();
    private final Map<Visitor, RemoteLine> visitors = new HashMap<>();
    private IntPredicate isOwner = _ -> false;
    private long last;

    private record Visitor(NodeId from, long id) {}

    /**
     * @param loop the cache's thread
     * @param caches one for each shard
     */
    ForwardingProxy(Transport links, EventLoop loop, List<Cache> caches, CacheCluster.Around around) {
        this.links = links;
        this.loop = loop;
        this.caches = caches;
        this.around = around;
    }

    /** @param owner does this node own the shard? Else nobody's session with it is opened here */
    void start(IntPredicate owner) {
        isOwner = owner;
        links.serve(
                THERE,
                (from, message) -> CompletableFuture.supplyAsync(
                                () -> arrive(from, new ByteReader(message), message), loop)
                        .thenCompose(taken -> taken));
        links.serve(
                BACK,
                (_, message) -> CompletableFuture.runAsync(() -> comeBack(new ByteReader(message), message), loop)
                        .thenApply(_ -> CONFIRMED));
    }

    private static ByteWriter message(long id, int kind, int room) {
        return new ByteWriter(room + Long.BYTES * 2).varint(id).u8(kind);
    }

    /** Sends pieces one after the other, and knows how much of them is under way. */
    abstract class Pieces {
        private final NodeId to;
        private final Service service;
        private final long id;
        private int unconfirmed;

        Pieces(NodeId to, Service service, long id) {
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
                        } else if (length > 0 && hasRoom()) {
                            ready();
                        }
                    }));
        }

        final boolean hasRoom() {
            return unconfirmed < UNCONFIRMED_MAX;
        }

        /** There is room again. */
        abstract void ready();

        /** Nobody is there any more. */
        abstract void broken();
    }

    // At the node that the client is at.

    /** A client whose session is elsewhere. */
    private final class Passed extends Pieces implements ClientHandler {
        private final long id;
        private final int shard;
        private final Session.Line client;

        Passed(NodeId owner, int shard, long id, Session.Line client) {
            super(owner, THERE, id);
            this.id = id;
            this.shard = shard;
            this.client = client;
        }

        @Override
        public void receive(ByteBuf data) {
            sendAll(data);
            client.listen(hasRoom());
        }

        @Override
        public void run() {
            // What came was sent on at once.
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

    ClientHandler pass(NodeId owner, int shard, Session.Line client, Caller caller) {
        Passed next = new Passed(owner, shard, ++last, client);
        passed.put(next.id, next);
        next.send(
                message(next.id, OPEN, client.address().length())
                        .varint(shard)
                        .text(client.address())
                        .bool(client.isLocal())
                        .text(Caller.nameOf(caller))
                        .text(CallerText.format(caller))
                        .toArray(),
                0);
        return next;
    }

    private void comeBack(ByteReader in, byte[] message) {
        Passed client = passed.get(in.varint());
        boolean data = in.u8() == DATA;
        if (client != null && data) {
            client.client.send(Unpooled.wrappedBuffer(message, in.position(), message.length - in.position()));
        } else if (client != null) {
            passed.remove(client.id);
            client.client.close();
        }
    }

    // At the owner.

    private CompletableFuture<byte[]> arrive(NodeId from, ByteReader in, byte[] message) {
        Visitor visitor = new Visitor(from, in.varint());
        RemoteLine line = visitors.get(visitor);
        switch (in.u8()) {
            case OPEN -> {
                int shard = in.number();
                if (shard < caches.size() && isOwner.test(shard)) {
                    RemoteLine next = new RemoteLine(visitor, shard, in.text(), in.bool());
                    String user = in.text();
                    Caller caller = CallerText.parse(in.hasMore() ? in.text() : user);
                    next.session = new Session(caches.get(shard), next, around, caller);
                    visitors.put(visitor, next);
                } else {
                    links.call(from, BACK, message(visitor.id, CLOSE, 0).toArray(), TIMEOUT);
                }
            }
            case DATA -> {
                if (line != null) {
                    line.session()
                            .receive(Unpooled.wrappedBuffer(message, in.position(), message.length - in.position()));
                    line.session().run();
                    return line.taken();
                }
                // It was closed meanwhile.
                links.call(from, BACK, message(visitor.id, CLOSE, 0).toArray(), TIMEOUT);
            }
            default -> {
                if (line != null) {
                    visitors.remove(visitor);
                    line.end();
                }
            }
        }
        return CompletableFuture.completedFuture(CONFIRMED);
    }

    private final class RemoteLine extends Pieces implements Session.Line {
        private final Visitor visitor;
        private final int shard;
        private final String address;
        private final boolean local;
        private final List<CompletableFuture<byte[]>> unanswered = new ArrayList<>();
        private boolean listening = true;
        private @Nullable Session session;

        RemoteLine(Visitor visitor, int shard, String address, boolean local) {
            super(visitor.from, BACK, visitor.id);
            this.visitor = visitor;
            this.shard = shard;
            this.address = address;
            this.local = local;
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
            return hasRoom();
        }

        /** Who sends on while its session waits is not confirmed, and so not heard any more, until that goes on. */
        CompletableFuture<byte[]> taken() {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            unanswered.add(answer);
            if (listening || session().waitingBytes() < UNCONFIRMED_MAX) {
                confirm();
            }
            return answer;
        }

        private void confirm() {
            unanswered.forEach(answer -> answer.complete(CONFIRMED));
            unanswered.clear();
        }

        @Override
        public void listen(boolean on) {
            listening = on;
            if (on) {
                confirm();
            }
        }

        void end() {
            session().end();
            confirm();
        }

        @Override
        void ready() {
            session().run();
        }

        @Override
        void broken() {
            if (visitors.remove(visitor) != null) {
                end();
            }
        }

        @Override
        public void close() {
            if (visitors.remove(visitor) != null) {
                send(message(visitor.id, CLOSE, 0).toArray(), 0);
                end();
            }
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public boolean isLocal() {
            return local;
        }

        @Override
        public String node() {
            return visitor.from.name();
        }

        @Override
        public Future<?> later(long millis, Runnable task) {
            return loop.schedule(task, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Another node owns the shard: all its clients have to come again. */
    void closeAll(int shard) {
        List.copyOf(passed.values()).stream()
                .filter(each -> each.shard == shard)
                .forEach(Passed::broken);
        List.copyOf(visitors.values()).stream()
                .filter(each -> each.shard == shard)
                .forEach(RemoteLine::close);
    }
}
