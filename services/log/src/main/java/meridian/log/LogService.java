package meridian.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.NodePlace;
import meridian.component.PageGuard;
import meridian.component.RunningComponent;
import meridian.log.delay.DelayRelay;
import meridian.log.feed.Feeds;
import meridian.log.security.NodeHooks;
import meridian.log.security.StoreDecisions;
import meridian.net.TransportSecurity;
import meridian.raft.Member;
import meridian.server.HttpPage;
import meridian.server.Refusal;
import meridian.store.GroupControl;
import meridian.store.KeyRangeWatcher;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kafka on this node, from the first use on. One thread settles with the other nodes who the brokers are, starts this node's, and
 * starts it again should it end; the node itself goes on whatever becomes of it.
 */
final class LogService implements RunningComponent {
    private static final Logger LOG = LoggerFactory.getLogger(LogService.class);
    private static final String FORMATTED = "meta.properties";
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration LOOK = Duration.ofSeconds(1);
    /** Kafka has thousands of figures to go through. */
    private static final int LOOKS_BETWEEN = 5;

    private static final int LOOKS_AT_GROUPS_BETWEEN = 15;

    private static final Duration RESTART_PAUSE = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration CLOSING_MAX = Duration.ofSeconds(4);

    private final LogConfig config;
    private final NodeContext node;
    private final NodePlace place;
    private final TransportSecurity security;
    private final Path folder;
    private final BrokerRegistry registry;
    private final CountDownLatch used = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private final LogPages pages;
    private @Nullable KeyRangeWatcher watcher;
    private volatile @Nullable FirstUse door;
    private volatile State state;
    private volatile @Nullable Broker broker;
    private volatile Broker.Load load = Broker.Load.UNKNOWN;
    private volatile Supplier<Map<String, Double>> lags = Map::of;

    private enum Phase {
        WAITS,
        STARTS,
        RUNS,
        FAILED
    }

    private record State(Phase phase, String words) {}

    private LogService(LogConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.place = node.use(NodePlace.class);
        this.security = node.use(TransportSecurity.class);
        this.folder = node.folder().resolve("kafka");
        this.registry = new BrokerRegistry(node.store());
        this.thread = Thread.ofPlatform().name("kafka").daemon().unstarted(this::run);
        this.state = new State(Phase.WAITS, config.port().listen() + " starts it");
        this.pages = new LogPages(node.store(), new PageGuard(node), this::connection);
    }

    /** How the node reaches its own broker, while that runs. */
    private Optional<Map<String, Object>> connection() {
        return state.phase == Phase.RUNS ? Optional.of(BrokerSettings.client(address(), security)) : Optional.empty();
    }

    static LogService start(LogConfig config, NodeContext node) {
        LogService service = new LogService(config, node);
        if (config.startup() == LogConfig.Startup.ALWAYS) {
            service.used.countDown();
        } else {
            service.listen();
        }
        service.watcher = KeyRangeWatcher.follow(node.store(), BrokerRegistry.ALL, found -> {
            if (!found.isEmpty()) {
                service.used.countDown();
            }
        });
        LogMetrics.bind(node.metrics(), () -> service.load, () -> service.lags.get());
        service.thread.start();
        return service;
    }

    /** Somebody else may have the port, as another Kafka; that is no trouble as long as nobody wants this one. */
    private void listen() {
        try {
            door = FirstUse.await(node.loops(), config.port().listen(), used::countDown);
        } catch (UncheckedIOException e) {
            LOG.warn("Kafka is not offered: {}", e.getMessage());
            state = new State(Phase.WAITS, "not offered: " + e.getMessage());
        }
    }

    private void run() {
        try {
            used.await();
            state = new State(Phase.STARTS, "starting");
            if (watcher != null) {
                watcher.close();
            }
            while (!Thread.currentThread().isInterrupted()) {
                BrokerMap brokers = settle();
                closeDoor();
                serve(brokers);
                pause(RESTART_PAUSE);
            }
        } catch (InterruptedException _) {
            // That is how it is closed.
        }
    }

    /** The broker needs the port. */
    private void closeDoor() {
        FirstUse open = door;
        if (open != null) {
            open.close();
        }
    }

    /** Ends at once when the service does. */
    private void pause(Duration time) throws InterruptedException {
        if (closing.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new InterruptedException("closed");
        }
    }

    /** Agrees with the other nodes on who the brokers are. */
    private BrokerMap settle() throws InterruptedException {
        long begin = node.ports().ticker().nanos();
        while (true) {
            boolean patient = node.ports().ticker().since(begin).compareTo(PATIENCE) < 0;
            String directory = uuid();
            Optional<BrokerMap> begun = Optional.of(BrokerMap.begin(uuid()));
            Optional<BrokerMap> now =
                    registry.change(begun, map -> map.next(place.id(), address(), directory, voters(), patient));
            if (now.isPresent()
                    && now.get().founded()
                    && now.get().equals(now.get().next(place.id(), address(), directory, voters(), patient))) {
                return now.get();
            }
            pause(PAUSE);
        }
    }

    private String uuid() {
        return new Uuid(
                        node.ports().randomness().nextLong(),
                        node.ports().randomness().nextLong())
                .toString();
    }

    private String address() {
        return BrokerSettings.forBrokers(config, place.host()).toString();
    }

    private Set<String> voters() {
        Set<String> voters = new HashSet<>();
        for (Member member : node.store().status().members().started()) {
            if (!member.learner()) {
                voters.add(member.node().name());
            }
        }
        return voters;
    }

    /** Returns when the broker has ended. */
    private void serve(BrokerMap brokers) throws InterruptedException {
        BrokerMap.Entry self = brokers.of(place.id());
        Map<String, String> settings =
                BrokerSettings.of(config, brokers, place.id(), place.host(), place.region(), security, folder);
        NodeHooks hooks = hooks();
        hooks.install();
        try {
            prepare(settings, brokers, self);
            // Before it votes for the first time: a founder that lost its folder afterwards must not found again.
            while (!self.started()
                    && registry.change(Optional.empty(), map -> map.change(place.id(), BrokerMap.Entry::withStarted))
                            .isEmpty()) {
                pause(PAUSE);
            }
            LOG.info(
                    "starting Kafka's broker {} on {}", self.id(), config.port().listen());
            try (Broker started = start(settings, hooks)) {
                LOG.info("Kafka serves on {}", config.port().listen());
                broker = started;
                state = new State(Phase.RUNS, "");
                failed(accompany(started));
            }
        } catch (ExecutionException | RuntimeException e) {
            failed(String.valueOf(e.getMessage()));
            LOG.debug("Kafka's broker", e);
        }
    }

    private Broker start(Map<String, String> settings, NodeHooks hooks)
            throws InterruptedException, ExecutionException {
        return switch (config.process()) {
            case NODE -> EmbeddedBroker.start(settings);
            case OWN -> SeparateBroker.start(settings, hooks, config.memory());
        };
    }

    /** Does what belongs to a broker beside it, until it ends. Returns why. */
    private String accompany(Broker running) throws InterruptedException, ExecutionException {
        Map<String, Object> client = BrokerSettings.client(address(), security);
        Optional<DelayRelay> delays = Optional.empty();
        Decommission decommission = new Decommission(node.store(), client);
        GroupLags groups = new GroupLags(node.store(), client);
        lags = groups::latest;
        try (Feeds feeds = new Feeds(node.store(), client)) {
            for (int looks = 0; true; looks++) {
                try {
                    return running.failure().get(LOOK.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    feeds.look();
                    if (looks % LOOKS_BETWEEN == 0) {
                        decommission.look();
                        load = running.load();
                        if (delays.isEmpty() && load.delayed()) {
                            delays = Optional.of(DelayRelay.start(
                                    client, place.id(), node.ports().clock()));
                        }
                    }
                    if (looks % LOOKS_AT_GROUPS_BETWEEN == 0) {
                        groups.look();
                    }
                }
            }
        } finally {
            delays.ifPresent(DelayRelay::close);
            load = Broker.Load.UNKNOWN;
            lags = Map::of;
        }
    }

    private void prepare(Map<String, String> settings, BrokerMap brokers, BrokerMap.Entry self) {
        Path formatted = folder.resolve(FORMATTED);
        if (!node.ports().disk().exists(formatted)) {
            node.ports().disk().makeFolders(folder);
            EmbeddedBroker.format(settings, brokers, self);
        } else if (!new String(node.ports().disk().read(formatted), StandardCharsets.ISO_8859_1)
                .contains(brokers.id())) {
            throw new Refusal(folder + " holds the log of another cluster: move it away, or delete it");
        }
    }

    private void failed(String reason) {
        state = new State(Phase.FAILED, reason);
        LOG.warn("Kafka's broker ended and is started again: {}", reason);
    }

    private NodeHooks hooks() {
        return new NodeHooks(
                new StoreDecisions(node.use(GroupControl.class), node.audit()),
                node.ports().ticker(),
                node.ports().disk(),
                config.port().tls(),
                security instanceof TransportSecurity.Tls(var files) ? Optional.of(files) : Optional.empty());
    }

    @Override
    public Optional<ComponentStatus> status() {
        State now = state;
        ObjectNode details = JsonNodeFactory.instance.objectNode();
        details.put("listen", config.port().listen().toString());
        details.put("tls", config.port().tls().isPresent());
        details.put("state", now.phase.name().toLowerCase(Locale.ROOT));
        Broker running = broker;
        if (now.phase != Phase.RUNS || running == null) {
            return Optional.of(new ComponentStatus(now.phase != Phase.FAILED, now.words, details));
        }
        Broker.Load load = running.load();
        details.put("leaders", load.leaders());
        details.put("partitions", load.partitions());
        details.put("underReplicated", load.underReplicated());
        details.put("bytes", load.bytes());
        return Optional.of(new ComponentStatus(
                load.underReplicated() == 0,
                config.port().listen() + ": leads " + load.leaders() + " of " + load.partitions() + " partitions, "
                        + load.underReplicated() + " lack a replica",
                details));
    }

    @Override
    public Map<String, HttpPage> pages() {
        return pages.all();
    }

    @Override
    public void close() {
        pages.close();
        closing.countDown();
        thread.interrupt();
        if (watcher != null) {
            watcher.close();
        }
        closeDoor();
        try {
            thread.join(CLOSING_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
