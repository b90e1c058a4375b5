package meridian.kafka.feed;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.api.Change;
import meridian.api.DataFlow;
import meridian.api.Request;
import meridian.api.Resource;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.Residencies;
import meridian.cluster.ResidencyTable;
import meridian.cluster.SystemState;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.kafka.FeedKind;
import meridian.server.Refusal;
import meridian.spaces.SpaceKind;
import meridian.spaces.Spaces;
import meridian.store.KeyValue;
import meridian.store.Outbox;
import meridian.store.Reply;
import meridian.store.Store;
import meridian.store.feed.FeedStore;
import meridian.store.feed.LocalFeedStore;
import meridian.store.watch.KeyRangeWatcher;

/** Registry of the feeds of all Raft spaces: the change feeds in the system state, and the outboxes. */
public final class FeedRegistry implements Resource<FeedKind.Spec, FeedKind.Route>, Spaces.Listener, AutoCloseable {
    /** Followed by {@code TOPIC} or {@code TOPIC/SPACE}. The value is the prefix of the keys. */
    public static final String CHANGES = "changes/";

    private final SystemState state;
    private final Residencies residencies;
    private final Runnable onUse;
    private final Map<String, Store> spaces = new ConcurrentHashMap<>();
    private final Map<String, KeyRangeWatcher> watchers = new HashMap<>();
    private boolean watching = true;

    /** @param onUse is called when a space has a message in its outbox, or any other key below {@code meridian/kafka/} */
    public FeedRegistry(NodeContext node, Runnable onUse) {
        this.state = node.state();
        this.onUse = onUse;
        this.residencies = node.residencies();
        node.api().addFlows(_ -> names().stream().map(FeedRegistry::flow));
        opened(Spaces.DEFAULT, node.store(), 0);
        node.services().find(Spaces.class).ifPresent(all -> all.listen(this));
    }

    /** For a node without Kafka. */
    public static void closeOutboxes(NodeContext node) {
        String reason = "this node does not run Kafka, so it accepts no messages for topics: see kafka.startup";
        node.store().guardOutbox(_ -> Optional.of(reason));
        node.services()
                .find(Spaces.class)
                .ifPresent(all -> all.listen(new Spaces.Listener() {
                    @Override
                    public void opened(String name, Store store, int port) {
                        store.guardOutbox(_ -> Optional.of(reason));
                    }

                    @Override
                    public void closing(String name) {}
                }));
    }

    @Override
    public synchronized void opened(String name, Store store, int port) {
        if (store.hasLog() && !name.startsWith(Spaces.INTERNAL)) {
            spaces.put(name, store);
            store.guardOutbox(key -> Outbox.parse(key)
                    .flatMap(
                            message -> residencies.table().exportRefusal(Spaces.id(name), Topics.id(message.topic()))));
            if (watching) {
                watchers.put(
                        name, KeyRangeWatcher.follow(store, KeyRange.prefix(Bytes.utf8("meridian/kafka/")), found -> {
                            if (!found.isEmpty()) {
                                onUse.run();
                            }
                        }));
            }
        }
    }

    @Override
    public synchronized void closing(String name) {
        spaces.remove(name);
        Optional.ofNullable(watchers.remove(name)).ifPresent(KeyRangeWatcher::close);
    }

    public FeedStore forBroker() {
        return new BrokerKeys(this::changeFeeds, this::storeOf);
    }

    private FeedStore storeOf(String space) {
        return new LocalFeedStore(Objects.requireNonNull(spaces.get(space), () -> "Space " + space + " is not open"));
    }

    /** An outbox is sent from its first message on. */
    public Feeds.Wanted wanted(Feeds.Wanted running) {
        return new Feeds.Wanted(
                changeFeeds().stream()
                        .filter(feed -> spaces.containsKey(feed.space()))
                        .toList(),
                spaces.entrySet().stream()
                        .filter(space -> running.outboxes().contains(space.getKey()) || hasMessages(space.getValue()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }

    /** A space whose replicas cannot be reached must not stop the feeds of the others. */
    private static boolean hasMessages(Store space) {
        return space.scan(Outbox.ALL, 1).join() instanceof Reply.Done<List<KeyValue>> found
                && !found.value().isEmpty();
    }

    private List<Feeds.ChangeFeed> changeFeeds() {
        return state.texts(CHANGES).entrySet().stream()
                .map(row -> {
                    String[] name = row.getKey().split("/", 2);
                    return new Feeds.ChangeFeed(name[0], name.length > 1 ? name[1] : Spaces.DEFAULT, row.getValue());
                })
                .toList();
    }

    private static DataFlow flow(String name) {
        FeedKind.Route route = FeedKind.Route.of(name);
        return new DataFlow(FeedKind.KIND.id(name), Spaces.id(route.space()), Topics.id(route.topic()));
    }

    @Override
    public Stream<DataFlow> flows(String name, FeedKind.Spec spec, ResidencyTable table) {
        return Stream.of(flow(name));
    }

    private static Bytes key(String name) {
        return Bytes.utf8(CHANGES + name.replace('@', '/'));
    }

    @Override
    public FeedKind kind() {
        return FeedKind.KIND;
    }

    @Override
    public Collection<String> names() {
        return state.texts(CHANGES).keySet().stream()
                .map(key -> key.replace('/', '@'))
                .toList();
    }

    @Override
    public Optional<FeedKind.Spec> find(String name) {
        return state.get(key(name)).map(row -> new FeedKind.Spec(row.value().toUtf8()));
    }

    @Override
    public FeedKind.Route status(Request request, String name) {
        return FeedKind.Route.of(name);
    }

    @Override
    public void check(Request request, Change<FeedKind.Spec> change) {
        String space = FeedKind.Route.of(change.name()).space();
        Refusal.unless(
                spaces.containsKey(space) || change.declared().contains(SpaceKind.KIND.id(space)),
                REFUSED,
                "There is no Raft space " + space + ". A Paxos space has no log of changes.");
    }

    @Override
    public void apply(Request request, Change<FeedKind.Spec> change) {
        check(request, new Change<>(change.name(), change.current(), change.wanted(), false, Set.of(), Set.of()));
        state.update(
                txn -> txn.put(key(change.name()), Bytes.utf8(change.wanted().fromKeys())));
    }

    @Override
    public void delete(Request request, String name) {
        state.update(txn -> txn.delete(key(name)));
    }

    /** Stops watching for the first use. */
    @Override
    public synchronized void close() {
        watching = false;
        watchers.values().forEach(KeyRangeWatcher::close);
        watchers.clear();
    }
}
