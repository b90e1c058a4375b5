package meridian.messaging.mesh;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.NodeId;
import meridian.cluster.ClusterMember;
import meridian.cluster.Site;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Delivery;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Message;
import meridian.messaging.route.Router;
import meridian.messaging.route.Stats;

/**
 * Tells all nodes this node's interests, and sends messages to those that have a receiver. A message crosses to another
 * region once: to a <i>relay</i>, which passes it on there.
 */
public final class Mesh implements Router.Peers {
    private static final double RESYNC_BELOW = 0.5;

    private final Broker broker;
    private final Site self;
    private final long epoch;
    private final Map<NodeId, Peer> peers = new LinkedHashMap<>();

    /** The relay node of each region. One stays for as long as it is connected, which keeps the messages in order. */
    private final Map<String, Peer> relays = new HashMap<>();

    private long version;
    private long sequence;

    public Mesh(Broker broker) {
        this.broker = broker;
        this.self = broker.node().cluster().self();
        this.epoch = broker.node().environment().randomness().nextLong();
    }

    /** @param onSession called on the messaging thread after a batch of a session that is being set up */
    public void serve(Runnable onSession) {
        broker.router().connect(this);
        broker.node()
                .links()
                .serve(
                        Session.SERVICE,
                        (from, batch) -> broker.flow().call(() -> {
                            boolean wasSynced = isSynced(from);
                            if (!peers.containsKey(from)) {
                                refresh();
                            }
                            boolean accepted = receive(
                                    Objects.requireNonNull(peers.get(from), "not a member yet"), new ByteReader(batch));
                            if (!wasSynced || !isSynced(from)) {
                                onSession.run();
                            }
                            return new byte[accepted ? 1 : 0];
                        }));
    }

    private boolean isSynced(NodeId node) {
        return peers.containsKey(node) && peers.get(node).interests.isSynced();
    }

    /** Follows the members, and sends a heartbeat to each. */
    public void refresh() {
        List<ClusterMember> others = broker.node().cluster().members().stream()
                .filter(each -> !each.node().equals(self.node()))
                .toList();
        List<String> nearestFirst = Stream.concat(
                        Stream.of(self.region()),
                        others.stream()
                                .sorted(Comparator.comparing(
                                        each -> each.roundTrip().orElse(Duration.ofDays(1))))
                                .map(each -> each.site().region()))
                .distinct()
                .toList();
        Map<NodeId, Peer> removed = new HashMap<>(peers);
        for (ClusterMember member : others) {
            removed.remove(member.node());
            Peer peer = peers.computeIfAbsent(member.node(), _ -> new Peer(broker, member, () -> version));
            peer.update(member, Math.max(0, nearestFirst.indexOf(peer.region())));
            if (peer.interests.isIncomplete() && broker.router().usedShare() < RESYNC_BELOW) {
                peer.requestResync();
            }
        }
        removed.values().forEach(Peer::forget);
        peers.keySet().removeAll(removed.keySet());
        broker.router().invalidate();
    }

    @Override
    public void announce(Interest interest, int count) {
        version++;
        for (Peer peer : peers.values()) {
            peer.announce(new Frame.Subscribed(interest, count));
            peer.announce(new Frame.Synced(version));
        }
        enforceBudget();
    }

    @Override
    public void forward(Message message, Collection<Delivery> deliveries) {
        Frame.Forward frame = new Frame.Forward(self.node(), epoch, ++sequence, version, message, List.of());
        Map<Peer, List<Delivery>> relayed = new HashMap<>();
        for (Delivery each : deliveries) {
            Peer peer = Objects.requireNonNull(peers.get(each.node()));
            if (peer.region().equals(self.region())) {
                peer.send(frame.to(List.of(each)));
            } else {
                Peer relay = relays.merge(peer.region(), peer, (current, _) -> current.isConnected() ? current : peer);
                relayed.computeIfAbsent(relay, _ -> new ArrayList<>()).add(each);
            }
        }
        relayed.forEach((relay, its) -> relay.send(frame.to(its)));
        broker.stats().add(Stats.Total.CROSS_REGION, relayed.size());
        enforceBudget();
    }

    @Override
    public CompletableFuture<?> barrier() {
        Frame.Barrier barrier = new Frame.Barrier(++sequence);
        return CompletableFuture.allOf(peers.values().stream()
                .filter(Peer::isConnected)
                .map(each -> each.await(barrier))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns whether its queues take so much memory that this node must accept less from its clients. */
    public boolean isBackedUp() {
        return queuedBytes() > broker.config().linkBytes() / 3;
    }

    /** Ends the session with the longest queue if the queues exceed their budget, as NATS closes a slow route. */
    private void enforceBudget() {
        if (queuedBytes() > broker.config().linkBytes()) {
            Collections.max(peers.values(), Comparator.comparingLong(Peer::queuedBytes))
                    .failed(false);
        }
    }

    public long queuedBytes() {
        long total = 0;
        for (Peer peer : peers.values()) {
            total += peer.queuedBytes();
        }
        return total;
    }

    private boolean receive(Peer from, ByteReader batch) {
        if (!from.acceptBatch(batch.u64(), batch.varint())) {
            return false;
        }
        while (batch.hasMore()) {
            switch (Frame.read(batch)) {
                case Frame.Hello hello -> from.greeted(hello);
                case Frame.Subscribed change -> from.interests.set(change.interest(), change.count());
                case Frame.Synced synced -> from.interests.synced(synced.version());
                case Frame.Barrier barrier ->
                    forward(barrier.confirmation(), List.of(new Delivery(from.id(), false, List.of())));
                case Frame.Forward frame -> frame.deliveries().forEach(each -> deliver(frame, each));
            }
        }
        enforceBudget();
        return true;
    }

    private void deliver(Frame.Forward frame, Delivery delivery) {
        Peer next = peers.get(delivery.node());
        Peer origin = peers.get(frame.origin());
        if (next != null) {
            next.send(frame.to(List.of(delivery)));
        } else if (delivery.node().equals(self.node())
                && origin != null
                && frame.message().subject().isEmpty()) {
            origin.pass(Frame.Barrier.confirmedBy(frame.message()));
        } else if (delivery.node().equals(self.node()) && origin != null && origin.isInOrder(frame)) {
            origin.interests.expectReply(frame.message().reply(), frame.version());
            broker.stats().add(Stats.Total.DROPPED, broker.router().receive(frame.message(), delivery));
        } else {
            broker.stats().add(Stats.Total.DROPPED, 1);
        }
    }

    /** Returns where clients can reconnect: the other nodes of this region, or if there are none, all others. */
    public List<Address> clientAddresses() {
        List<Address> near = peers.values().stream()
                .filter(each -> each.region().equals(self.region()))
                .flatMap(each -> each.clientAddress().stream())
                .toList();
        return near.isEmpty()
                ? peers.values().stream()
                        .flatMap(each -> each.clientAddress().stream())
                        .toList()
                : near;
    }

    /** Returns whether the first interests of a node are still expected. */
    public boolean isSyncing() {
        return peers.values().stream().anyMatch(Peer::isSyncing);
    }

    /** Returns the nodes whose subscribers may miss this node's messages. */
    public List<String> missing() {
        return peers.values().stream()
                .filter(each -> each.isMissing() || each.interests.isIncomplete())
                .map(each -> each.id().name())
                .toList();
    }
}
