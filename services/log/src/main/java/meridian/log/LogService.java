package meridian.log;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.NodePlace;
import meridian.component.PageGuard;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.log.feed.Feeds;
import meridian.log.feed.LocalFeedStore;
import meridian.log.security.ReloadedTls;
import meridian.net.TransportSecurity;
import meridian.raft.Member;
import meridian.server.HttpPage;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.TlsFiles;
import meridian.store.GroupControl;
import meridian.store.KeyRangeWatcher;
import meridian.store.state.FeatureLevel;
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
    private final TransportSecurity transport;
    private final Path folder;
    private final BrokerRegistry registry;
    private final CountDownLatch used = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final LogPages pages;
    private @Nullable KeyRangeWatcher watcher;
    private volatile @Nullable FirstUse door;
    private @Nullable Supervisor supervisor;
    private @Nullable BrokerMap agreed;

    private volatile @Nullable BrokerProcess launched;
    private volatile @Nullable BrokerProcess broker;
    private volatile Broker.Load load = Broker.Load.UNKNOWN;
    private volatile Supplier<Map<String, Double>> lags = Map::of;

    private LogService(LogConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.place = node.use(NodePlace.class);
        this.transport = node.use(TransportSecurity.class);
        this.folder = node.folder().resolve("kafka");
        this.registry = new BrokerRegistry(node.store());
        this.pages = new LogPages(node.store(), new PageGuard(node), this::connection);
    }

    /** How the node reaches its own broker, while that runs. */
    private Optional<Map<String, Object>> connection() {
        return broker != null ? Optional.of(BrokerSettings.client(address(), security())) : Optional.empty();
    }

    /** Release 1.0.0-rc1 has that feature level, and no SCRAM. A new cluster has a lower one for a moment. */
    private BrokerSettings.Security security() {
        return new BrokerSettings.Security(
                transport, node.use(GroupControl.class).featureLevel() != FeatureLevel.NAMED_RESOURCES);
    }

    static LogService start(LogConfig config, NodeContext node) {
        LogService service = new LogService(config, node);
        if (config.startup() == Startup.ALWAYS) {
            service.used.countDown();
        } else {
            service.door = new FirstUse(node, config.port(), service.used::countDown);
        }
        service.watcher = KeyRangeWatcher.follow(node.store(), BrokerRegistry.ALL, found -> {
            if (!found.isEmpty()) {
                service.used.countDown();
            }
        });
        node.access().onChange(() -> Optional.ofNullable(service.launched).ifPresent(BrokerProcess::accessChanged));
        LogMetrics.bind(node.metrics(), () -> service.load, service::groupLags);
        service.supervisor = Supervisor.start(
                new Supervisor.Settings("kafka", BrokerProcess.memoryBytesMax(config.memory()), POLL_INTERVAL),
                service,
                node.ports());
        return service;
    }

    /** Metrics need no login, so with access control they do not name groups unless the operator allows it. */
    private Map<String, Double> groupLags() {
        Map<String, Double> all = lags.get();
        return all.isEmpty()
                        || config.publicGroupNames()
                        || !node.access().state().enabled()
                ? all
                : Map.of("*", Collections.max(all.values()));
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
            pause(PAUSE);
        }
    }

    private void pause(Duration time) throws InterruptedException {
        if (closed.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new InterruptedException("the node is stopping");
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
        Optional<TlsFiles> nodeTls =
                transport instanceof TransportSecurity.Tls(var files) ? Optional.of(files) : Optional.empty();
        // For the node's own Kafka clients.
        ReloadedTls.install(node.ports().disk(), config.port().tls(), nodeTls);
        BrokerApi.Launch launch = new BrokerApi.Launch(
                place.id(),
                brokers.toJson(),
                BrokerSettings.of(config, brokers, place.id(), place.host(), place.region(), security(), folder),
                BrokerSettings.client(address(), security()),
                node.diskAlarm().reserve().bytes(),
                BrokerApi.Tls.of(config.port().tls()),
                BrokerApi.Tls.of(nodeTls));
        BrokerProcess started = new BrokerProcess(process, node);
        launched = started;
        if (!isFormatted(brokers)) {
            node.ports().disk().makeFolders(folder);
            started.format(launch);
        }
        // Before it votes for the first time: a founder that lost its folder afterwards must not found again.
        while (!brokers.of(place.id()).started()
                && registry.change(Optional.empty(), map -> map.change(place.id(), BrokerMap.Entry::withStarted))
                        .isEmpty()) {
            pause(PAUSE);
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
        private final Decommission decommission;
        private final GroupLags groups;
        private final Thread jobs =
                Thread.ofPlatform().name("kafka-jobs").daemon().unstarted(this::runJobs);

        private Feeds.Wanted feeds = Feeds.Wanted.NONE;

        RunningBroker(BrokerProcess process, Map<String, Object> client) {
            this.process = process;
            this.decommission = new Decommission(node.store(), client);
            this.groups = new GroupLags(node.store(), client);
            lags = groups::latest;
            broker = process;
            jobs.start();
        }

        /** On a thread of their own: they wait for the broker, and the supervisor must not. */
        private void runJobs() {
            try {
                for (long round = 0; true; round++) {
                    pause(POLL_INTERVAL);
                    try {
                        runJobs(round);
                    } catch (RuntimeException | ExecutionException e) {
                        LOG.warn("A periodic Kafka job failed; retrying in 1 s", e);
                    }
                }
            } catch (InterruptedException _) {
                // The broker has ended.
            }
        }

        private void runJobs(long round) throws InterruptedException, ExecutionException {
            Feeds.Wanted wanted = new LocalFeedStore(node.store()).wanted(feeds);
            if (!wanted.equals(feeds)) {
                process.setFeeds(wanted);
                feeds = wanted;
            }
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

    /** @param state the values of release 1.0.0-rc1, whose commands read it */
    private record Details(
            String listen,
            boolean tls,
            String state,
            long leaders,
            long partitions,
            long underReplicated,
            long bytes) {}

    @Override
    public Optional<ComponentStatus> status() {
        BrokerProcess running = broker;
        Supervisor.Status process =
                Objects.requireNonNull(supervisor, "set by start").status();
        Broker.Load now =
                running == null || process.state() == Supervisor.State.FAILED ? Broker.Load.UNKNOWN : running.load();
        ComponentStatus status = summarize(process, now);
        String state =
                switch (status.state()) {
                    case DISABLED, IDLE -> "waits";
                    case STARTING -> "starts";
                    case READY, SYNCING, DEGRADED -> "runs";
                    case FAILED -> "failed";
                };
        return Optional.of(status.withDetails(new Details(
                config.port().listen().toString(),
                config.port().tls().isPresent(),
                state,
                now.leaders(),
                now.partitions(),
                now.underReplicated(),
                now.bytes())));
    }

    private ComponentStatus summarize(Supervisor.Status process, Broker.Load now) {
        Address listen = config.port().listen();
        if (process.state() == Supervisor.State.FAILED) {
            return new ComponentStatus(ComponentStatus.State.FAILED, process.error());
        }
        if (!now.runs()) {
            return used.getCount() > 0
                    ? new ComponentStatus(ComponentStatus.State.IDLE, listen + ": waiting for its first client")
                    : new ComponentStatus(ComponentStatus.State.STARTING, listen + ": starting the broker");
        }
        return new ComponentStatus(
                now.underReplicated() == 0 ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED,
                listen + ": leads " + now.leaders() + " of " + now.partitions() + " partitions, "
                        + now.underReplicated() + " lack a replica");
    }

    @Override
    public Map<String, HttpPage> pages() {
        return pages.all();
    }

    @Override
    public void close() {
        closed.countDown();
        pages.close();
        Objects.requireNonNull(supervisor, "set by start").close();
        if (watcher != null) {
            watcher.close();
        }
        closeDoor();
    }
}
