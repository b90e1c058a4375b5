package meridian.kafka;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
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
import java.util.function.UnaryOperator;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Job;
import meridian.cluster.ResourceId;
import meridian.cluster.SystemState;
import meridian.component.BackupSource;
import meridian.component.ComponentStatus;
import meridian.component.DamagedCopies;
import meridian.component.FirstUse;
import meridian.component.MemberAddresses;
import meridian.component.NodeContext;
import meridian.component.NodeLocality;
import meridian.component.Problem;
import meridian.component.ResourceImpact;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.component.Topics;
import meridian.kafka.admin.ConsumerGroups;
import meridian.kafka.admin.NewestMessages;
import meridian.kafka.admin.QueueResource;
import meridian.kafka.admin.TopicResource;
import meridian.kafka.backup.TopicSource;
import meridian.kafka.broker.Broker;
import meridian.kafka.broker.BrokerApi;
import meridian.kafka.broker.BrokerProcess;
import meridian.kafka.broker.BrokerSettings;
import meridian.kafka.broker.KafkaMetrics;
import meridian.kafka.broker.LastErrors;
import meridian.kafka.broker.SimulatedLinks;
import meridian.kafka.broker.TieredStorage;
import meridian.kafka.feed.FeedRegistry;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.membership.BrokerRegistry;
import meridian.kafka.membership.Rack;
import meridian.kafka.placement.TopicImpact;
import meridian.kafka.placement.TopicResidency;
import meridian.kafka.security.AllowedClients;
import meridian.kafka.startup.EarlyConnection;
import meridian.kafka.startup.EarlyResponses;
import meridian.net.NettyTransport;
import meridian.raft.Member;
import meridian.s3.StorageLocation;
import meridian.server.ChildJvm;
import meridian.server.HandshakeSigner;
import meridian.server.Refusal;
import meridian.server.Supervisor;
import meridian.server.Tasks;
import meridian.server.sandbox.Sandbox;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kafka on this node. From its first use, it agrees on the broker list with the other nodes, and supervises the local
 * broker.
 */
final class KafkaService implements RunningComponent, Supervisor.Program {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaService.class);

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MEMBERS_INTERVAL = Duration.ofSeconds(10);

    private final KafkaComponentConfig config;
    private final NodeContext node;
    private volatile @Nullable Prepared prepared;
    private final NodeLocality place;

    private final Path folder;
    private final BrokerRegistry registry;
    private final CountDownLatch used = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);

    private final EarlyResponses earlyResponses = new EarlyResponses(used::countDown);
    private final FirstUse firstUse;
    private final FeedRegistry feeds;
    private final Runnable unwatch;
    private final NettyTransport links;
    private final LocalTopics topics;
    private final TopicSource backups;
    private final Recovery recovery;
    private final LastErrors errors = new LastErrors();
    private @Nullable Supervisor supervisor;

    private volatile @Nullable BrokerProcess launched;
    private volatile @Nullable RunningBroker broker;
    private volatile @Nullable BrokerMap known;
    private volatile String rack = "";
    private volatile AllowedClients clients;
    private volatile boolean isStarting;
    private volatile @Nullable Process starting;

    /** While the cluster gives up its other members, this is the list with which the broker must start. */
    private volatile @Nullable BrokerMap alone;

    private volatile String causeOfFailure = "";

    private KafkaService(KafkaComponentConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.place = node.locality();

        this.folder = node.folder().resolve("kafka");
        this.registry = new BrokerRegistry(node.state());
        this.links = node.links();
        this.clients = new AllowedClients(config.isPublic(), Set.of());
        this.firstUse = new FirstUse(node, EarlyConnection.WAIT_MAX, used::countDown);
        Address first = config.port().listen();
        for (Address address : List.of(first, new Address(first.host(), first.port() + 1))) {
            var port = new EarlyConnection.Port(
                    config.port(), !address.equals(first), earlyResponses, used, () -> clients);
            firstUse.hold(address, client -> new EarlyConnection(firstUse, client, port));
        }
        this.feeds = new FeedRegistry(node, used::countDown);
        this.topics = new LocalTopics(
                node.residencies(),
                config.port(),
                used::countDown,
                () -> running().filter(_ -> !node.restore().isPending(TopicKind.IN_BACKUPS)));
        this.backups = new TopicSource(node, registry, used::countDown, this::running);
        this.recovery = new Recovery(node, this::running, this::restart);
        this.unwatch = node.state().watch("", () -> stateChanged(node.state()));
        if (!config.isPublic()) {
            MemberAddresses members = new MemberAddresses(node);
            Job allow = node.jobs().every("allow-clients", MEMBERS_INTERVAL, () -> allowMembers(members));
            node.cluster().onChange((_, _) -> allow.trigger());
        }
        NewestMessages newest = new NewestMessages(topics);
        node.api().forUsersOf(TopicKind.KIND.permission()).read(TopicKind.MESSAGES, (request, search) -> {
            node.residencies().requireServable(Topics.id(search.name()));
            return newest.read(request, search);
        });
    }

    private void allowMembers(MemberAddresses members) throws InterruptedException, ExecutionException {
        clients = AllowedClients.only(members.all());
        BrokerProcess process = launched;
        if (process != null && running().isPresent()) {
            process.call(BrokerApi.ALLOW_CLIENTS, clients).get();
        }
    }

    private Optional<RunningBroker> running() {
        return Optional.ofNullable(broker).filter(RunningBroker::isOpen);
    }

    private void stateChanged(SystemState state) {
        Optional<BrokerMap> brokers = registry.read();
        known = brokers.orElse(null);
        if (brokers.isPresent() || !state.texts(FeedRegistry.CHANGES).isEmpty()) {
            used.countDown();
        }
        updateLinks();
        BrokerProcess process = launched;
        if (process != null) {
            brokers.ifPresent(process::setBrokers);
        }
        if (running().isPresent()
                && brokers.filter(map -> map.succeedsController(place.id())).isPresent()) {
            LOG.info("Restarting the Kafka broker as a controller");
            restart();
        }
    }

    private void restart() {
        Objects.requireNonNull(supervisor, "it has started the broker").restart();
    }

    private void updateLinks() {
        BrokerProcess process = launched;
        if (process != null && links.isShapingAllowed()) {
            registry.read().ifPresent(brokers -> process.setLinks(SimulatedLinks.Shapes.of(links.links(), brokers)));
        }
    }

    static KafkaService start(KafkaComponentConfig config, NodeContext node) {
        KafkaService service = new KafkaService(config, node);
        if (config.startup() == Startup.ALWAYS) {
            service.used.countDown();
        }
        node.services().offer(DevTopics.class, new DevTopics(service.topics::administration));
        node.services().offer(Topics.class, service.topics);
        TopicResource topics = new TopicResource(
                service.topics::administration,
                Integer.parseInt(config.settings().getOrDefault("num.partitions", "1")));
        node.api().serve(topics);
        node.api().serve(new QueueResource(topics));
        node.api().serve(service.feeds);
        new ConsumerGroups(() ->
                        service.used.getCount() == 0 ? Optional.of(service.topics.administration()) : Optional.empty())
                .register(node);
        node.residencies()
                .onChange(() -> Tasks.run(() -> Optional.ofNullable(service.launched)
                        .ifPresent(process -> process.sendResidencies(node.residencies()))));
        service.links.onShape(service::updateLinks);
        node.access().onChange(() -> Optional.ofNullable(service.launched).ifPresent(BrokerProcess::accessChanged));
        KafkaMetrics.bind(
                node.metrics(),
                () -> service.running().map(RunningBroker::recentLoad).orElse(Broker.Load.UNKNOWN),
                service::groupLags);
        service.supervisor = Supervisor.start(
                new Supervisor.Settings("kafka", ChildJvm.memoryBytesMax(config.memory()), POLL_INTERVAL),
                service,
                node.environment(),
                node.sandboxes());
        return service;
    }

    /** Metrics need no login, so with access control they do not name groups unless the operator allows it. */
    private Map<String, Double> groupLags() {
        Map<String, Double> all = running().map(RunningBroker::lags).orElse(Map.of());
        return all.isEmpty()
                        || config.publicGroupNames()
                        || !node.access().state().enabled()
                ? all
                : Map.of("*", Collections.max(all.values()));
    }

    @Override
    public List<String> command(Sandbox sandbox) throws InterruptedException {
        used.await();
        feeds.close();
        BrokerMap brokers = settle();

        earlyResponses.brokersAgreed(brokers, place.id(), BrokerSettings.advertised(config, place.host()));
        while (firstUse.isBlocked()) {
            pause(POLL_INTERVAL);
        }
        node.environment().disk().createFolders(folder);
        sandbox.write(folder)
                .bind(config.port().listen().port(), BrokerSettings.PORTS)
                .connectAnywhere()
                .cachingFiles()
                .tasks(ChildJvm.TASKS_MAX);
        isStarting = true;
        errors.clear();
        HandshakeSigner signer = new HandshakeSigner(sandbox, node.environment().disk());
        prepared = new Prepared(
                brokers,
                signer,
                new BrokerSettings.Tls(
                        config.port().tls().map(files -> signer.share("kafka.tls", files)),
                        node.settings().peerTls().map(files -> signer.share("peer.tls", files))),
                config.tieredStorage()
                        .map(location -> TieredStorage.admit(
                                location, sandbox, node.environment().disk())));
        return BrokerProcess.command(sandbox, config.memory());
    }

    /** Holds the inputs for the next start of the broker. Its paths are those of the copies in the sandbox. */
    private record Prepared(
            BrokerMap brokers,
            HandshakeSigner signer,
            BrokerSettings.Tls tls,
            Optional<StorageLocation> tieredStorage) {}

    /** Agrees on the broker list with the other nodes. */
    private BrokerMap settle() throws InterruptedException {
        long begin = node.environment().ticker().nanos();
        while (true) {
            boolean mayWait = node.environment().ticker().since(begin).compareTo(TIMEOUT) < 0;
            String directory = uuid();
            UnaryOperator<BrokerMap> next = map -> map.next(place.id(), address(), directory, voters(), mayWait);
            Optional<BrokerMap> now = attempt(() -> {
                // The node's own copy of the store may be as old as the files that are checked against it.
                node.state().catchUp();
                return registry.change(() -> BrokerMap.begin(uuid(), uuid()), next);
            });
            boolean sitesKnown = !mayWait
                    || node.cluster()
                            .nodes(member -> member.site().region().isEmpty())
                            .isEmpty();
            if (now.filter(map -> map.founded() && map.equals(next.apply(map))).isPresent() && sitesKnown) {
                return now.get();
            }
            pause(PAUSE);
        }
    }

    /** A node may start long before the cluster has a leader, which is no failure of the broker. */
    private static Optional<BrokerMap> attempt(Supplier<BrokerMap> change) {
        try {
            return Optional.of(change.get());
        } catch (SystemState.Unavailable e) {
            LOG.debug("Failed to update the brokers; retrying", e);
            return Optional.empty();
        }
    }

    private void pause(Duration time) throws InterruptedException {
        if (closed.await(time.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new InterruptedException("the node is stopping");
        }
    }

    private String uuid() {
        return new Uuid(
                        node.environment().randomness().nextLong(),
                        node.environment().randomness().nextLong())
                .toString();
    }

    private String address() {
        return BrokerSettings.forBrokers(
                        config, place.host(), node.settings().peerTls().isPresent())
                .toString();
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
        Prepared next = Objects.requireNonNull(prepared, "set by command");
        BrokerMap brokers = next.brokers;
        rack = Rack.of(node.cluster().self(), node.cluster().members());
        Map<String, String> settings =
                BrokerSettings.of(config, brokers, place.id(), place.host(), rack, next.tls, folder);
        next.tieredStorage.map(TieredStorage::files).ifPresent(settings::putAll);
        BrokerProcess started = new BrokerProcess(process, node, feeds.forBroker(), next.signer);
        launched = started;
        starting = process;
        started.setBrokers(registry.read().orElse(brokers));
        // The node does not write to a folder in which the sandboxed broker can create links.
        if (started.call(
                        BrokerApi.REPAIR_FILE,
                        folder.resolve(BrokerSettings.FORMATTED).toString())
                .get()) {
            node.services().use(DamagedCopies.class).restored("kafka/" + BrokerSettings.FORMATTED);
        }
        boolean isFormatted = isFormatted(brokers);
        BrokerApi.Launch launch = new BrokerApi.Launch(
                place.id(),
                brokers,
                settings,
                BrokerSettings.client(brokers, place.id(), next.tls.nodes()),
                node.diskAlarm().reserve().bytes(),
                links.isShapingAllowed(),
                next.tls.clients().isPresent(),
                recovery.isEnabled() ? recovery.mark(isFormatted ? folderProperty("directory.id") : "") : null,
                brokers.equals(alone));

        if (!isFormatted) {
            started.format(launch);
        }
        // Recorded before its first vote: an initial member that later loses its folder must not bootstrap the quorum
        // again.
        while (!brokers.of(place.id()).started()
                && attempt(() -> registry.change(map -> map.change(place.id(), BrokerMap.Entry::withStarted)))
                        .isEmpty()) {
            pause(PAUSE);
        }
        firstUse.share();
        updateLinks();
        started.sendResidencies(node.residencies()).get();
        started.call(BrokerApi.ALLOW_CLIENTS, clients).get();
        started.start(launch);
        recovery.begin(started);
        isStarting = false;
        firstUse.handOver(() -> {});
        LOG.info(
                "Kafka broker {} started on {}",
                brokers.of(place.id()).id(),
                config.port().listen());
        RunningBroker running = new RunningBroker(
                started,
                node,
                BrokerSettings.client(brokers, place.id(), node.settings().peerTls()),
                feeds,
                recovery,
                brokers.of(place.id()),
                Uuid.fromString(folderProperty("directory.id")),
                config);
        broker = running;
        return running;
    }

    @Override
    public boolean log(String line) {
        errors.add(line);
        return true;
    }

    @Override
    public boolean failed(Supervisor.Exit exit) {
        boolean hasHalted = isStarting && exit.reason() == Supervisor.Exit.Reason.EXITED;
        causeOfFailure = hasHalted ? errors.describe(!node.access().state().enabled()) : "";
        return true;
    }

    private boolean isFormatted(BrokerMap brokers) {
        if (!node.environment().disk().exists(folder.resolve(BrokerSettings.FORMATTED))) {
            return false;
        }
        if (!folderProperty("cluster.id").equals(brokers.id())) {
            throw new Refusal(REFUSED, folder + " holds the log of another cluster: move it away, or delete it");
        }
        return true;
    }

    private String folderProperty(String name) {
        return new String(
                        node.environment().disk().read(folder.resolve(BrokerSettings.FORMATTED)),
                        StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    @Override
    public Collection<ResourceId> storedResources() {
        return TopicResidency.stored(node, folder);
    }

    record Details(
            String listen, boolean tls, long leaders, long partitions, long underReplicated, long bytes, String note) {}

    @Override
    public Optional<ComponentStatus> status() {
        Supervisor.Status process =
                Objects.requireNonNull(supervisor, "set by start").status();
        Broker.Load now = running()
                .filter(_ -> process.state() != Supervisor.State.FAILED)
                .map(RunningBroker::currentLoad)
                .orElse(Broker.Load.UNKNOWN);
        ComponentStatus status = summarize(process, now);
        return Optional.of(status.withDetails(new Details(
                config.port().listen().toString(),
                config.port().tls().isPresent(),
                now.leaders(),
                now.partitions(),
                now.underReplicated(),
                now.bytes(),
                note(now.missingTopics()))));
    }

    /** The status needs no login, so with access control it has no names. */
    private String note(List<String> missingTopics) {
        if (missingTopics.isEmpty()) {
            return "";
        }
        String names = node.access().state().enabled()
                ? "the log of " + place.id() + " names them"
                : Formats.list(missingTopics);
        return "Kafka clients wait for topics that do not exist: " + names
                + ". Create them with: meridian kafka topic create NAME";
    }

    private ComponentStatus summarize(Supervisor.Status process, Broker.Load now) {
        Address listen = config.port().listen();
        if (process.state() == Supervisor.State.FAILED) {
            String cause = causeOfFailure;
            return new ComponentStatus(
                    ComponentStatus.State.FAILED,
                    isStarting && !cause.isEmpty()
                            ? "the broker has exited at its start: " + cause
                            : process.error().reveal());
        }
        if (!now.runs()) {
            return used.getCount() > 0
                    ? new ComponentStatus(ComponentStatus.State.IDLE, listen + ": waiting for its first client")
                    : new ComponentStatus(ComponentStatus.State.STARTING, listen + ": starting the broker");
        }
        // Kafka needs some seconds to notice a broker that is gone.
        Set<NodeId> down = node.cluster().nodes(member -> !member.isAlive());
        BrokerMap brokers = known;
        boolean lacksReplicas = brokers != null
                && running()
                        .filter(own -> own.replication().isTooLow(brokers, now))
                        .isPresent();
        ComponentStatus status = new ComponentStatus(
                now.underReplicated() == 0
                                && now.offline() == 0
                                && down.isEmpty()
                                && !lacksReplicas
                                && !recovery.isDegraded()
                        ? isQuorumChanging(now) ? ComponentStatus.State.SYNCING : ComponentStatus.State.READY
                        : ComponentStatus.State.DEGRADED,
                listen + ": leads " + now.leaders() + " of " + now.partitions() + " partitions, "
                        + now.underReplicated() + " under-replicated"
                        + (now.offline() == 0 ? "" : "; " + now.offline() + " offline")
                        + (recovery.isDegraded() ? "; replicas are damaged or incomplete" : "")
                        + (lacksReplicas ? "; topics lack replicas on the new brokers" : "")
                        + (down.isEmpty() ? "" : "; unreachable: " + down));
        if (now.offline() > 0) {
            status = status.with(Problem.critical(
                            "Kafka has offline partitions",
                            "They can be neither read nor written until a node with an in-sync replica is back.")
                    .with("meridian kafka topic list", "Shows the topics."));
        }
        for (Problem problem : recovery.problems()) {
            status = status.with(problem);
        }
        return !Rack.isOutdated(rack, node.cluster().self(), node.cluster().members())
                ? status
                : status.with(Problem.warning(
                        "The Kafka rack of " + place.id() + " is out of date",
                        "Restart the node, so that new topics are spread over regions and zones."));
    }

    private boolean isQuorumChanging(Broker.Load now) {
        Set<NodeId> members = node.cluster().nodes(_ -> true);
        return running().filter(RunningBroker::isJoining).isPresent()
                || Optional.ofNullable(known)
                        .filter(map -> map.succeedsController(place.id())
                                || now.voters() > map.controllerCount()
                                || !map.brokers().keySet().stream()
                                        .map(NodeId::new)
                                        .allMatch(members::contains))
                        .isPresent();
    }

    @Override
    public void requireRemovable(NodeId member) throws InterruptedException, ExecutionException {
        Optional<BrokerMap> brokers =
                registry.read().filter(map -> map.brokers().containsKey(member.name()));
        Optional<RunningBroker> running = running();
        if (brokers.isPresent() && running.isPresent()) {
            running.get().decommission().requireRemovable(brokers.get(), member.name());
        }
    }

    @Override
    public List<String> pendingHandover(NodeId member) throws InterruptedException, ExecutionException {
        Optional<BrokerMap> brokers =
                registry.read().filter(map -> map.brokers().containsKey(member.name()));
        Optional<RunningBroker> running = running();
        if (brokers.isEmpty() || (running.isEmpty() && member.name().equals(place.id()))) {
            return List.of();
        }
        return running.isEmpty() || running.get().isJoining()
                ? List.of("the broker of " + place.id() + " is not ready yet")
                : running.get().decommission().pending(brokers.get(), member.name());
    }

    @Override
    public List<String> lossesWhenAlone() {
        return registry.read().isEmpty()
                ? List.of()
                : List.of("The messages and consumer offsets of topics that had not reached " + place.id()
                        + ", and all partitions without a replica there.");
    }

    @Override
    public List<String> continueAlone() throws InterruptedException, ExecutionException {
        Optional<BrokerMap.Entry> own = registry.read().map(map -> map.brokers().get(place.id()));
        if (own.isEmpty() || !own.get().started()) {
            return List.of();
        }
        BrokerMap wanted = alone;
        if (wanted == null) {
            wanted = registry.require().only(place.id(), uuid());
            BrokerMap next = wanted;
            alone = next;
            try {
                registry.change(_ -> next);
            } catch (SystemState.Unavailable e) {
                alone = null;
                throw e;
            }
        }
        Prepared last = prepared;
        if (last != null && !last.brokers.secret().equals(wanted.secret())) {
            restartNow();
            return List.of("the broker");
        }
        Optional<RunningBroker> running = running();
        if (running.isEmpty() || !running.get().takeOver(own.get().id())) {
            return List.of(running.isEmpty() ? "the broker" : "the partitions");
        }
        alone = null;
        return List.of();
    }

    /** A broker that is starting waits for the other controllers without end. */
    private void restartNow() {
        Process process = starting;
        if (running().isPresent()) {
            restart();
        } else if (isStarting && process != null) {
            process.destroyForcibly();
        }
    }

    @Override
    public List<ResourceImpact> regionImpact() throws InterruptedException, ExecutionException {
        Optional<BrokerMap> brokers = registry.read();
        return brokers.isEmpty()
                ? List.of()
                : new TopicImpact(brokers.get().names())
                        .survey(running().orElseThrow(LocalTopics::notReady).client());
    }

    @Override
    public Optional<BackupSource> backupSource() {
        return Optional.of(backups);
    }

    @Override
    public void close() {
        closed.countDown();

        topics.close();
        Objects.requireNonNull(supervisor, "set by start").close();
        feeds.close();
        unwatch.run();
        firstUse.close();
    }
}
