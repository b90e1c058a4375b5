package meridian.messaging.bridge;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.access.Authorizer;
import meridian.api.Change;
import meridian.api.DataFlow;
import meridian.api.Denials;
import meridian.api.Item;
import meridian.api.Quota;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.messaging.protocol.Rights;
import meridian.messaging.route.Broker;
import meridian.server.Refusal;

/** Keeps the cluster's bridges, and runs this node's part of each. */
public final class Bridges implements Resource<BridgeKind.Spec, BridgeKind.State>, AutoCloseable {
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
        node.api().addFlows(table -> row("").below().values().stream().flatMap(bridge -> bridge.flows(table)));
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

    @Override
    public BridgeKind kind() {
        return BridgeKind.KIND;
    }

    /** A user manages the bridges that the user could create. {@link #check} tests that for a new one. */
    @Override
    public Optional<String> denial(Authorizer user, Use use, String name) {
        boolean may = row(name)
                .get()
                .map(bridge -> Denials.of(user, bridge.permissions()).isEmpty())
                .orElseGet(() -> use == Use.PUT ? user.hasAny(Rights.KIND) : user.isUnlimited());
        return Optional.of("Permission denied: there is no bridge \"" + name + "\" that you may manage.")
                .filter(_ -> !may);
    }

    @Override
    public Collection<String> names() {
        return row("").below().keySet();
    }

    @Override
    public Optional<BridgeKind.Spec> find(String name) {
        return row(name).get().map(BridgeKind.Spec::of);
    }

    @Override
    public BridgeKind.State status(Request request, String name) {
        return describe(request, List.of(name)).stream()
                .findFirst()
                .orElseThrow(() -> Refusal.notFound("bridge", name))
                .observed();
    }

    @Override
    public List<Item<BridgeKind.State>> describe(Request request, List<String> names) {
        Map<Bridge, String> errors = new HashMap<>();
        sync.callAll(true, TIMEOUT)
                .join()
                .forEach((member, all) ->
                        Stream.of(all).forEach(each -> errors.put(each.bridge, member + ": " + each.error)));
        return names.stream()
                .flatMap(name -> row(name).get().stream())
                .map(each -> kind().item(
                                each.name(),
                                BridgeKind.Spec.of(each),
                                new BridgeKind.State(each.owner(), errors.getOrDefault(each, ""))))
                .toList();
    }

    @Override
    public Optional<Quota> quota() {
        return Optional.of(new Quota("the limit of bridges", BRIDGES_MAX, names().size()));
    }

    @Override
    public void check(Request request, Change<BridgeKind.Spec> change) {
        Bridge bridge = change.wanted().bridge(change.name(), request.owner());
        request.require(bridge.name(), Denials.of(request.user(), bridge.permissions()));
        Refusal.unless(
                change.declared().contains(ResourceType.TOPIC.id(bridge.topic()))
                        || bridge.topics(node).list().containsKey(bridge.topic()),
                REFUSED,
                "There is no topic \"" + bridge.topic() + "\".");
    }

    /** A changed bridge continues at the end of its topic, as a new one does. */
    @Override
    public void apply(Request request, Change<BridgeKind.Spec> change) {
        Bridge bridge = change.wanted().bridge(change.name(), request.owner());
        Map<Integer, Long> ends = new HashMap<>();
        bridge.topics(node).ranges(bridge.topic(), 0).forEach((partition, range) -> ends.put(partition, range.end()));
        node.state().update(txn -> {
            Refusal.unless(
                    change.current().isPresent()
                            || txn.scan(KeyRange.prefix(Bytes.utf8(BRIDGES)), BRIDGES_MAX)
                                            .size()
                                    < BRIDGES_MAX,
                    REFUSED,
                    "A cluster has at most " + BRIDGES_MAX + " bridges.");
            row(bridge.name()).put(txn, bridge);
            offsets(bridge.name()).put(txn, new TopicPublisher.Offsets(ends));
        });
        sync.callAll(true, TIMEOUT).join();
    }

    @Override
    public void delete(Request request, String name) {
        node.state().update(txn -> {
            row(name).delete(txn);
            offsets(name).delete(txn);
        });
        sync.callAll(true, TIMEOUT).join();
    }

    @Override
    public void close() {
        unwatch.run();
    }

    @Override
    public Stream<DataFlow> flows(String name, BridgeKind.Spec spec, ResidencyTable table) {
        return spec.bridge(name, "").flows(table);
    }
}
