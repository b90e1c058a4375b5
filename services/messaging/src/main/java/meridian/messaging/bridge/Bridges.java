package meridian.messaging.bridge;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.component.UserApi;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Subject;
import meridian.server.Refusal;

/** Keeps the cluster's bridges, and runs this node's part of each. */
public final class Bridges implements AutoCloseable {
    public static final String OFFSETS = "offsets/";
    private static final String BRIDGES = "bridges/";
    private static final int BRIDGES_MAX = 32;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Broker broker;
    private final NodeContext node;
    private final Supplier<CompletableFuture<?>> start;
    private final Map<Bridge, Bridge.Running> running = new ConcurrentHashMap<>();
    private final AtomicLong recorderBytes = new AtomicLong();
    private final Rpc<Boolean, Status[]> sync;
    private final Runnable unwatch;

    /** @param error empty if it works on all nodes */
    public record Status(Bridge bridge, String error) {}

    /** @param start starts messaging on this node */
    public Bridges(Broker broker, Supplier<CompletableFuture<?>> start) {
        this.broker = broker;
        this.node = broker.node();
        this.start = start;
        this.sync = node.cluster().rpc(Rpc.Spec.bulk("messaging-bridges", Boolean.class, Status[].class), _ -> {
            catchUp();
            return failing().toArray(Status[]::new);
        });
        this.unwatch = node.state().watch(BRIDGES, this::reconcile);
    }

    private JsonRow<Bridge> row(String name) {
        return new JsonRow<>(node.state(), BRIDGES + name, Bridge.class);
    }

    private JsonRow<TopicPublisher.Offsets> offsets(String name) {
        return new JsonRow<>(node.state(), OFFSETS + name, TopicPublisher.Offsets.class);
    }

    /** Returns when all acknowledged changes of the store have taken effect here. */
    public void catchUp() {
        node.state().catchUp();
        reconcile().join();
    }

    private synchronized CompletableFuture<?> reconcile() {
        Collection<Bridge> wanted = row("").below().values();
        running.entrySet().stream()
                .filter(each -> !wanted.contains(each.getKey()))
                .forEach(each -> each.getValue().close());
        running.keySet().retainAll(wanted);
        wanted.forEach(each -> running.computeIfAbsent(each, this::run));
        return broker.flow().submit(() -> {});
    }

    private Bridge.Running run(Bridge bridge) {
        CompletableFuture<?> ready = start.get();
        if (!bridge.toTopic()) {
            return new TopicPublisher(broker, bridge, offsets(bridge.name()), ready);
        }
        Recorder recorder = new Recorder(broker, bridge, recorderBytes);
        broker.flow().submit(() -> broker.router().add(recorder));
        return recorder;
    }

    /** On this node. */
    public Stream<Status> failing() {
        return running.entrySet().stream()
                .map(each -> new Status(each.getKey(), each.getValue().error()))
                .filter(each -> !each.error.isEmpty());
    }

    public boolean isFlushed() {
        return recorderBytes.get() == 0;
    }

    public boolean create(UserApi.Request request, Bridge given) {
        Bridge bridge = new Bridge(given.name(), given.subject(), given.topic(), given.toTopic(), request.owner());
        Subject subject = Subject.of(bridge.subject());
        Refusal.unless(
                bridge.name().matches("[\\w.-]{1,64}"),
                "A bridge's name has up to 64 letters, digits, dots, dashes and underscores.");
        Refusal.unless(
                bridge.toTopic() ? subject.isValidPattern() : subject.isValidLiteral(),
                "The subject is invalid. Wildcards are allowed only with --to-topic.");
        request.require(bridge.name(), UserApi.denial(request.user(), bridge.permissions()));
        Topics topics = bridge.topics(node);
        Refusal.unless(topics.list().containsKey(bridge.topic()), "There is no topic \"" + bridge.topic() + "\".");
        Map<Integer, Long> ends = new HashMap<>();
        topics.ranges(bridge.topic(), 0).forEach((partition, range) -> ends.put(partition, range.end()));
        node.state().update(txn -> {
            Refusal.unless(row(bridge.name()).get(txn).isEmpty(), "Bridge \"" + bridge.name() + "\" exists already.");
            Refusal.unless(
                    txn.scan(KeyRange.prefix(Bytes.utf8(BRIDGES)), BRIDGES_MAX).size() < BRIDGES_MAX,
                    "A cluster has at most " + BRIDGES_MAX + " bridges.");
            row(bridge.name()).put(txn, bridge);
            offsets(bridge.name()).put(txn, new TopicPublisher.Offsets(ends));
        });
        sync.callAll(true, TIMEOUT).join();
        return true;
    }

    public boolean delete(UserApi.Request request, String name) {
        request.require(
                name,
                Optional.of("There is no bridge \"" + name + "\" that you may manage.")
                        .filter(_ -> manageable(request)
                                .noneMatch(each -> each.name().equals(name))));
        node.state().update(txn -> {
            row(name).delete(txn);
            offsets(name).delete(txn);
        });
        sync.callAll(true, TIMEOUT).join();
        return true;
    }

    public Status[] list(UserApi.Request request) {
        Map<Bridge, String> errors = new HashMap<>();
        sync.callAll(true, TIMEOUT)
                .join()
                .forEach((member, all) ->
                        Stream.of(all).forEach(each -> errors.put(each.bridge, member + ": " + each.error)));
        return manageable(request)
                .map(each -> new Status(each, errors.getOrDefault(each, "")))
                .toArray(Status[]::new);
    }

    private Stream<Bridge> manageable(UserApi.Request request) {
        return row("").below().values().stream()
                .filter(each ->
                        UserApi.denial(request.user(), each.permissions()).isEmpty());
    }

    @Override
    public void close() {
        unwatch.run();
    }
}
