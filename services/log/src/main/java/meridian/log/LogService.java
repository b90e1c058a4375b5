package meridian.log;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.NodePlace;
import meridian.component.PageGuard;
import meridian.component.RunningComponent;
import meridian.log.feed.Feeds;
import meridian.log.security.NodeHooks;
import meridian.log.security.StoreDecisions;
import meridian.net.TransportSecurity;
import meridian.raft.Member;
import meridian.server.HttpPage;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.store.GroupControl;
import meridian.store.KeyRangeWatcher;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka on this node. From its first use on, it agrees with the other nodes on the brokers, and has this node's supervised. */
final class LogService implements RunningComponent, Supervisor.Program {
    private static final Logger LOG = LoggerFactory.getLogger(LogService.class);
    private static final String FORMATTED = "meta.properties";
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    /** Kafka has thousands of figures to go through. */
    private static final int ROUNDS_BETWEEN_LOADS = 5;

    private static final int ROUNDS_BETWEEN_LAGS = 15;

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final LogConfig config;
    private final NodeContext node;
    private final NodePlace place;
    private final TransportSecurity security;
    private final Path folder;
    private final BrokerRegistry registry;
    private final CountDownLatch used = new CountDownLatch(1);
    private final LogPages pages;
    private @Nullable KeyRangeWatcher watcher;
    private volatile @Nullable FirstUse door;
    private @Nullable Supervisor supervisor;
    private @Nullable BrokerMap agreed;
    private volatile String idleSummary;
    private volatile @Nullable BrokerProcess broker;
    private volatile Broker.Load load = Broker.Load.UNKNOWN;
    private volatile Supplier<Map<String, Double>> lags = Map::of;

    private LogService(LogConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.place = node.use(NodePlace.class);
        this.security = node.use(TransportSecurity.class);
        this.folder = node.folder().resolve("kafka");
        this.registry = new BrokerRegistry(node.store());
        this.idleSummary = config.port().listen() + " starts it";
        this.pages = new LogPages(node.store(), new PageGuard(node), this::connection);
    }

    /** How the node reaches its own broker, while that runs. */
    private Optional<Map<String, Object>> connection() {
        return broker != null ? Optional.of(BrokerSettings.client(address(), security)) : Optional.empty();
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
        service.supervisor = Supervisor.start(
                new Supervisor.Settings("kafka", BrokerProcess.memoryBytesMax(config.memory()), POLL_INTERVAL),
                service,
                node.ports());
        return service;
    }

    /** Somebody else may have the port, as another Kafka; that is no trouble as long as nobody wants this one. */
    private void listen() {
        try {
            door = FirstUse.await(node.loops(), config.port(), used::countDown);
        } catch (UncheckedIOException e) {
            LOG.warn("Kafka is not offered: {}", e.getMessage());
            idleSummary = "not offered: " + e.getMessage();
        }
    }

    @Override
    public List<String> command() throws InterruptedException {
        used.await();
        if (watcher != null) {
            watcher.close();
        }
        agreed = settle();
        return BrokerProcess.command(config.memory());
    }

    /** The broker needs the port. */
    private void closeDoor() {
        FirstUse open = door;
        if (open != null) {
            open.close();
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
            Thread.sleep(PAUSE);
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

    @Override
    public Supervisor.Instance awaitReady(Process process) throws InterruptedException, ExecutionException {
        BrokerMap brokers = Objects.requireNonNull(agreed, "set by command");
        // The node's own Kafka clients take their TLS files from the hooks.
        NodeHooks hooks = hooks();
        hooks.install();
        BrokerMain.Launch launch = new BrokerMain.Launch(
                place.id(),
                brokers.toJson(),
                BrokerSettings.of(config, brokers, place.id(), place.host(), place.region(), security, folder),
                BrokerSettings.client(address(), security),
                BrokerMain.Tls.of(hooks.clients()),
                BrokerMain.Tls.of(hooks.nodes()));
        BrokerProcess started =
                new BrokerProcess(process, hooks.decisions(), node.ports().clock());
        if (!isFormatted(brokers)) {
            node.ports().disk().makeFolders(folder);
            started.format(launch);
        }
        // Before it votes for the first time: a founder that lost its folder afterwards must not found again.
        while (!brokers.of(place.id()).started()
                && registry.change(Optional.empty(), map -> map.change(place.id(), BrokerMap.Entry::withStarted))
                        .isEmpty()) {
            Thread.sleep(PAUSE);
        }
        closeDoor();
        started.start(launch);
        LOG.info(
                "Kafka broker {} started on {}",
                brokers.of(place.id()).id(),
                config.port().listen());
        return new RunningBroker(started, launch.client());
    }

    private boolean isFormatted(BrokerMap brokers) {
        Path formatted = folder.resolve(FORMATTED);
        if (!node.ports().disk().exists(formatted)) {
            return false;
        }
        if (!new String(node.ports().disk().read(formatted), StandardCharsets.ISO_8859_1).contains(brokers.id())) {
            throw new Refusal(folder + " holds the log of another cluster: move it away, or delete it");
        }
        return true;
    }

    /** A broker that serves, and the jobs that the node runs beside it. */
    private final class RunningBroker implements Supervisor.Instance {
        private final BrokerProcess process;
        private final Feeds feeds;
        private final Decommission decommission;
        private final GroupLags groups;
        private final Thread jobs =
                Thread.ofPlatform().name("kafka-jobs").daemon().unstarted(this::runJobs);

        RunningBroker(BrokerProcess process, Map<String, Object> client) {
            this.process = process;
            this.feeds = new Feeds(node.store(), client);
            this.decommission = new Decommission(node.store(), client);
            this.groups = new GroupLags(node.store(), client);
            lags = groups::latest;
            broker = process;
            jobs.start();
        }

        /** On a thread of their own: they wait for the broker, and the supervisor must not. */
        private void runJobs() {
            try (feeds) {
                for (long round = 0; true; round++) {
                    Thread.sleep(POLL_INTERVAL);
                    try {
                        runJobs(round);
                    } catch (RuntimeException e) {
                        LOG.warn("A periodic Kafka job failed; retrying in 1 s", e);
                    }
                }
            } catch (InterruptedException _) {
                // The broker has ended.
            }
        }

        private void runJobs(long round) throws InterruptedException {
            feeds.look();
            if (round % ROUNDS_BETWEEN_LOADS == 0) {
                decommission.look();
                load = process.load();
            }
            if (round % ROUNDS_BETWEEN_LAGS == 0) {
                groups.look();
            }
        }

        @Override
        public boolean poll() {
            return process.poll();
        }

        @Override
        public void close() {
            broker = null;
            jobs.interrupt();
            process.close();
            try {
                jobs.join(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            load = Broker.Load.UNKNOWN;
            lags = Map::of;
        }
    }

    private NodeHooks hooks() {
        return new NodeHooks(
                new StoreDecisions(node.use(GroupControl.class), node.access(), node.audit()),
                node.ports().ticker(),
                node.ports().disk(),
                config.port().tls(),
                security instanceof TransportSecurity.Tls(var files) ? Optional.of(files) : Optional.empty());
    }

    @Override
    public Optional<ComponentStatus> status() {
        Supervisor.Status now =
                Objects.requireNonNull(supervisor, "set by start").status();
        BrokerProcess running = broker;
        ObjectNode details = JsonNodeFactory.instance.objectNode();
        details.put("listen", config.port().listen().toString());
        details.put("tls", config.port().tls().isPresent());
        if (now.state() == Supervisor.State.FAILED) {
            return Optional.of(new ComponentStatus(false, now.error(), details.put("state", "failed")));
        }
        if (running == null) {
            boolean idle = used.getCount() > 0;
            return Optional.of(new ComponentStatus(
                    true, idle ? idleSummary : "starting", details.put("state", idle ? "waits" : "starts")));
        }
        details.put("state", "runs");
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
        Objects.requireNonNull(supervisor, "set by start").close();
        if (watcher != null) {
            watcher.close();
        }
        closeDoor();
    }
}
