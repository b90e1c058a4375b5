package meridian.messaging.mesh;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import meridian.base.Address;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Stats;
import meridian.messaging.route.Subscription;

/** Another node: the session to it, and what its own session has carried. */
final class Peer implements Subscription.Node, Session.Listener {
    private static final int SUSPECT = UNREACHABLE - 1;
    private static final int BARRIER_SECONDS = 2;

    final RemoteInterests interests;
    private final Broker broker;
    private final LongSupplier version;
    private final Map<Frame.Barrier, CompletableFuture<Boolean>> barriers = new HashMap<>();
    private ClusterMember member;
    private int regionDistance;
    private Optional<Session> session = Optional.empty();
    private Optional<Frame.Hello> hello = Optional.empty();
    private boolean hasFailed;
    private long inboundSession;
    private long nextBatch;
    private long epoch;
    private long sequence;

    /** @param version of this node's interests */
    Peer(Broker broker, ClusterMember member, LongSupplier version) {
        this.broker = broker;
        this.member = member;
        this.version = version;
        this.interests = new RemoteInterests(broker.router(), this);
    }

    @Override
    public NodeId id() {
        return member.node();
    }

    @Override
    public int distance() {
        return session.isEmpty() ? UNREACHABLE : member.isAlive() ? regionDistance : SUSPECT;
    }

    String region() {
        return hello.map(Frame.Hello::region).orElse(member.site().region());
    }

    boolean isConnected() {
        return session.isPresent() && hello.isPresent();
    }

    /** A node that is alive and has never sent a frame runs without messaging. */
    boolean isMissing() {
        return !member.isAlive() || (hello.isPresent() && session.isEmpty());
    }

    boolean isSyncing() {
        return session.isPresent() && !hasFailed && !interests.isSynced();
    }

    Optional<Address> clientAddress() {
        return hello.filter(_ -> session.isPresent() && !member.draining()).map(Frame.Hello::clients);
    }

    long queuedBytes() {
        return session.isEmpty() ? 0 : session.get().bytes();
    }

    /** A mere suspicion ends no session: that would lose messages whenever a node is busy. */
    void update(ClusterMember current, int distance) {
        member = current;
        regionDistance = distance;
        if (current.isAlive()) {
            heartbeat();
        } else if (broker.node().cluster().isDown(current)) {
            forget();
        }
    }

    /** It also finds out whether the peer has restarted. */
    private void heartbeat() {
        if (session.isEmpty()) {
            session = Optional.of(new Session(broker, id(), this));
            send(new Frame.Hello(broker.node().cluster().self().region(), broker.advertised()));
            broker.router().invalidate();
        }
        announce(new Frame.Synced(version.getAsLong()));
    }

    void send(Frame frame) {
        session.ifPresentOrElse(open -> open.send(frame), () -> broker.stats().add(Stats.Total.DROPPED, 1));
    }

    void announce(Frame change) {
        session.filter(Session::isEstablished).ifPresent(open -> open.send(change));
    }

    @Override
    public void established(Session open) {
        broker.router().interests().forEach((interest, count) -> open.send(new Frame.Subscribed(interest, count)));
        heartbeat();
    }

    @Override
    public void failed(boolean rejected) {
        session.ifPresent(Session::close);
        session = Optional.empty();
        broker.router().invalidate();
        if (rejected) {
            heartbeat();
        } else {
            hasFailed = true;
        }
    }

    CompletableFuture<?> await(Frame.Barrier barrier) {
        send(barrier);
        broker.flow().loop().schedule(() -> pass(barrier), BARRIER_SECONDS, TimeUnit.SECONDS);
        return barriers.computeIfAbsent(barrier, _ -> new CompletableFuture<>());
    }

    void pass(Frame.Barrier barrier) {
        Optional.ofNullable(barriers.remove(barrier)).ifPresent(waiting -> waiting.complete(true));
    }

    void forget() {
        failed(false);
        interests.clear();
        hello = Optional.empty();
        requestResync();
    }

    /** Its next batch is rejected, so that it begins a new session. */
    void requestResync() {
        nextBatch = -1;
    }

    boolean acceptBatch(long id, long number) {
        if (number != 0 && (id != inboundSession || number != nextBatch)) {
            return false;
        }
        inboundSession = id;
        nextBatch = number + 1;
        return true;
    }

    void greeted(Frame.Hello received) {
        hello = Optional.of(received);
        interests.restart();
        heartbeat();
    }

    /** After a change of relay, messages that were still at the former one arrive too late. */
    boolean isInOrder(Frame.Forward frame) {
        if (frame.epoch() == epoch && frame.sequence() <= sequence) {
            return false;
        }
        epoch = frame.epoch();
        sequence = frame.sequence();
        return true;
    }
}
