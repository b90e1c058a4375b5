package meridian.messaging.route;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import meridian.base.NodeId;
import meridian.base.Randomness;
import meridian.base.SplitMix;
import org.jspecify.annotations.Nullable;

/** The subscriptions of all nodes. The publisher's node chooses all receivers of a message. */
public final class Router {
    private static final int WORK_OF_CHANGE = 100;

    private final long bytesMax;
    private final SplitMix random;
    private final SubjectTree<Subscription> tree = new SubjectTree<>();
    private final Map<Interest, Integer> interests = new HashMap<>();

    /** Counts the subscriptions to each inbox, by user. */
    private final Map<String, Map<String, Integer>> inboxes = new HashMap<>();

    private Optional<Peers> peers = Optional.empty();
    private final Map<String, Long> bytesByOwner = new HashMap<>();
    private long work;
    private long bytes;
    private int subscriptions;

    // Publishers tend to repeat a subject.
    private @Nullable Match lastMatch;
    private String lastSubject = "";
    private @Nullable Object lastExcluded;

    /** The other nodes. */
    public interface Peers {
        void announce(Interest interest, int count);

        void forward(Message message, Collection<Delivery> deliveries);

        /** Completes when they know all that was announced, and what they had sent before has arrived; or after a timeout. */
        CompletableFuture<?> barrier();
    }

    public Router(long bytesMax, Randomness seed) {
        this.bytesMax = bytesMax;
        this.random = new SplitMix(seed);
    }

    public void connect(Peers others) {
        peers = Optional.of(others);
    }

    /** Clients are refused earlier than other nodes, whose clients may have subscribed at the same time. */
    public boolean hasRoom(Interest interest, boolean forClient) {
        return bytes + interest.bytes() <= (forClient ? clientBytesMax() : bytesMax);
    }

    /** Returns whether its owner already takes as much memory as is left for all others. */
    public boolean exceedsShare(Interest interest) {
        return bytesByOwner.getOrDefault(interest.owner(), 0L) >= clientBytesMax() - bytes;
    }

    /** Returns a counter that grows roughly with the processor time. */
    public long work() {
        return work;
    }

    /** Passes on what other nodes still send to a removed queue member, until the result completes. */
    public CompletableFuture<?> drain(Interest interest, Consumer<Message> receiver) {
        Leaving leaving = new Leaving(interest, receiver);
        add(leaving);
        return peers.orElseThrow().barrier().thenRun(() -> remove(leaving));
    }

    private record Leaving(Interest interest, Consumer<Message> receiver) implements Subscription.Local {
        @Override
        public void deliver(Message message) {
            receiver.accept(message);
        }

        @Override
        public Subscription.Source source() {
            return Subscription.Source.OTHER_NODES;
        }
    }

    private long clientBytesMax() {
        return bytesMax / 4 * 3;
    }

    public double usedShare() {
        return (double) bytes / clientBytesMax();
    }

    public void add(Subscription subscription) {
        tree.add(subscription.interest().pattern(), subscription);
        count(subscription, 1);
    }

    public void remove(Subscription subscription) {
        tree.remove(subscription.interest().pattern(), subscription);
        count(subscription, -1);
    }

    private void count(Subscription subscription, int change) {
        Interest interest = subscription.interest();
        invalidate();
        bytes += change * interest.bytes();
        bytesByOwner.merge(interest.owner(), change * interest.bytes(), Long::sum);
        bytesByOwner.remove(interest.owner(), 0L);
        work += WORK_OF_CHANGE;
        interest.pattern().inbox().filter(_ -> !interest.owner().isEmpty()).ifPresent(inbox -> {
            adjust(inboxes.computeIfAbsent(inbox, _ -> new TreeMap<>()), interest.owner(), change);
            inboxes.remove(inbox, Map.of());
        });
        if (subscription instanceof Subscription.Local local && local.source() == Subscription.Source.ALL) {
            subscriptions += change;
            int count = adjust(interests, interest, change);
            if (!interest.queue().isEmpty() || count == 0 || count == change) {
                peers.ifPresent(all -> all.announce(interest, count));
            }
        }
    }

    private static <K> int adjust(Map<K, Integer> counts, K key, int change) {
        int count = counts.merge(key, change, Integer::sum);
        counts.remove(key, 0);
        return count;
    }

    /** Must be called when a node's distance has changed. */
    public void invalidate() {
        lastMatch = null;
    }

    /** Returns the interests of this node's subscriptions, with their counts. */
    public Map<Interest, Integer> interests() {
        return Collections.unmodifiableMap(interests);
    }

    public int subscriptions() {
        return subscriptions;
    }

    public boolean isInboxOfAnother(String inbox, String user) {
        return !inboxes.getOrDefault(inbox, Map.of(user, 1)).containsKey(user);
    }

    private Match match(Subject subject, @Nullable Object excluded) {
        Match known = lastMatch;
        if (known != null && subject.text().equals(lastSubject) && Objects.equals(excluded, lastExcluded)) {
            return known;
        }
        Match match = new Match();
        work += tree.match(subject, found -> {
            if (excluded == null || !(found instanceof Subscription.Local local && local.belongsTo(excluded))) {
                match.add(found);
            }
        });
        lastMatch = match;
        lastSubject = subject.text();
        lastExcluded = excluded;
        return match;
    }

    /** Returns a subscription of this connection without a queue group. */
    public Optional<Subscription.Local> find(Subject subject, Object connection) {
        return match(subject, null).plain.stream()
                .filter(each -> each.belongsTo(connection))
                .findFirst();
    }

    /**
     * Returns whether the message has a receiver.
     *
     * @param excluded a connection that wants no echo
     */
    public boolean publish(Message message, @Nullable Object excluded) {
        Match match = match(message.subject(), excluded);
        route(message, match);
        deliver(message, match.recorders);
        return !match.isEmpty();
    }

    /** Publishes a bridge's own message without recording it, so that it cannot form a loop. */
    public void publishUnrecorded(Message message) {
        route(message, match(message.subject(), null));
    }

    private void route(Message message, Match match) {
        work += match.plain.size() + match.groups.size();
        deliver(message, match.plain);
        Map<NodeId, Delivery> remote = match.groups.isEmpty() ? match.nodes : pickMembers(message, match);
        if (!remote.isEmpty()) {
            peers.orElseThrow().forward(message, remote.values());
        }
    }

    /** Returns all deliveries on other nodes. */
    private Map<NodeId, Delivery> pickMembers(Message message, Match match) {
        Map<NodeId, Delivery> remote = new HashMap<>(match.nodes);
        match.groups.forEach((queue, group) -> {
            switch (group.pick(random.next())) {
                case Subscription.Local member -> member.deliver(message);
                case Subscription.Remote member ->
                    remote.merge(
                            member.node().id(), new Delivery(member.node().id(), false, List.of(queue)), Delivery::and);
            }
        });
        return remote;
    }

    /** Delivers a message of another node. Returns the number of its queue groups that have no member here any more. */
    public int receive(Message message, Delivery delivery) {
        int missed = 0;
        Match match = match(message.subject(), null);
        if (delivery.plain()) {
            deliver(message, match.plain);
        }
        for (String queue : delivery.queues()) {
            Match.Group group = match.groups.get(queue);
            if (group != null && !group.local.isEmpty()) {
                group.local
                        .get(Math.floorMod(random.next(), group.local.size()))
                        .deliver(message);
            } else if (match.leaving.containsKey(queue)) {
                match.leaving.get(queue).deliver(message);
            } else {
                missed++;
            }
        }
        return missed;
    }

    private static void deliver(Message message, List<Subscription.Local> receivers) {
        for (int i = 0; i < receivers.size(); i++) {
            receivers.get(i).deliver(message);
        }
    }
}
