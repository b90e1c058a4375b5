package meridian.kafka.broker;

import com.yammer.metrics.core.Gauge;
import com.yammer.metrics.core.Metered;
import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import kafka.network.SocketServer;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.server.ReplicaManager;
import kafka.server.Server;
import kafka.server.SharedServer;
import kafka.server.StandardFaultHandlerFactory;
import meridian.access.Authorizer;
import meridian.base.Machine;
import meridian.component.FirstUse;
import meridian.component.Topics;
import meridian.kafka.InternalTopics;
import meridian.kafka.delay.DelayRelay;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.patch.ClientGuard;
import meridian.kafka.patch.ControllerAddresses;
import meridian.kafka.patch.KafkaPatches;
import meridian.kafka.patch.RequestQueue;
import meridian.kafka.patch.RetriedBatches;
import meridian.kafka.patch.UncleanRecovery;
import meridian.kafka.repair.Damage;
import meridian.kafka.repair.Election;
import meridian.kafka.repair.LocalReplicas;
import meridian.kafka.repair.PartitionId;
import meridian.kafka.repair.StartCheck;
import meridian.kafka.security.BrokerContext;
import meridian.kafka.security.RoleAuthorizer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.network.Request;
import org.apache.kafka.raft.DynamicVoters;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.server.ProcessRole;
import org.apache.kafka.server.ServerSocketFactory;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/** Kafka's broker and controller. Only {@link BrokerMain} runs them, in a process that they may terminate. */
public final class Broker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /** Time for transferring partition leadership. */
    private static final Duration CLOSING_MAX = Duration.ofSeconds(3);

    private static final Duration BROKERS_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final String SIZE = "Log.Size";

    /** The metrics of a {@link Load}, in its order. Kafka has hundreds more. */
    private static final List<String> LOAD = List.of(
            "ReplicaManager.LeaderCount",
            "ReplicaManager.PartitionCount",
            "ReplicaManager.UnderReplicatedPartitions",
            "ReplicaManager.UnderMinIsrPartitionCount",
            SIZE,
            "BrokerTopicMetrics.MessagesInPerSec",
            "BrokerTopicMetrics.BytesInPerSec",
            "BrokerTopicMetrics.BytesOutPerSec");

    private final RetriedBatches retries = new RetriedBatches();
    private final MissingTopics missingTopics = new MissingTopics(Machine.ticker(), this::hasTopic);
    private final SharedServer shared;
    private final BrokerServer broker;
    private final Optional<ControllerServer> controller;
    private volatile boolean comparesLogs;

    /**
     * @param bytes of all its replicas
     * @param messagesIn from clients; this and the next two count since the broker started
     * @param delayed whether it has a replica of a topic for delayed messages
     * @param internalReplicas the lowest replication factor of an internal topic
     * @param voters of the controller quorum, as far as this broker knows
     * @param missingTopics see {@link MissingTopics}
     */
    public record Load(
            boolean runs,
            long leaders,
            long partitions,
            long underReplicated,
            long underMinIsr,
            long bytes,
            long messagesIn,
            long bytesIn,
            long bytesOut,
            boolean delayed,
            int internalReplicas,
            long offline,
            int voters,
            List<String> missingTopics) {
        public static final Load UNKNOWN =
                new Load(false, 0, 0, 0, 0, 0, 0, 0, 0, false, BrokerMap.REPLICAS_MAX, 0, 0, List.of());
    }

    /**
     * Creates the servers as Kafka's own main class does, which does not expose them.
     *
     * @param brokers how many should be ready before it serves clients
     */
    Broker(Map<String, String> settings, int brokers, ClientGuard guard, Optional<SimulatedLinks> links) {
        KafkaPatches.check();
        KafkaConfig config = new KafkaConfig(settings, false);
        KafkaYammerMetrics.INSTANCE.configure(config.originals());
        Tuple2<MetaPropertiesEnsemble, BootstrapMetadata> folder = KafkaRaftServer.initializeLogDirs(config, LOG, "");
        this.shared = new SharedServer(
                config,
                folder._1(),
                Time.SYSTEM,
                Server.initializeMetrics(
                        config, Time.SYSTEM, folder._1().clusterId().orElseThrow()),
                CompletableFuture.completedFuture(Map.of()),
                QuorumConfig.parseBootstrapServers(config.quorumConfig().bootstrapServers()),
                new StandardFaultHandlerFactory(),
                (listener, address, backlog, bufferBytes) -> {
                    intercept(listener, links);
                    if (listener.equals(BrokerSettings.CONTROLLERS)) {
                        holdElections();
                    }
                    if (!listener.equals(BrokerSettings.CLIENTS) && !listener.equals(BrokerSettings.LOGINS)) {
                        return ServerSocketFactory.INSTANCE.openServerSocket(listener, address, backlog, bufferBytes);
                    }
                    protect(listener, guard);
                    if (listener.equals(BrokerSettings.CLIENTS)) {
                        awaitBrokers(brokers);
                    }
                    return openShared(address, backlog, bufferBytes);
                });
        this.broker = new BrokerServer(shared);
        // Eclipse's compiler finds contains() of a Scala set ambiguous.
        this.controller = CollectionConverters.asJava(config.processRoles()).contains(ProcessRole.ControllerRole)
                ? Optional.of(new ControllerServer(shared, KafkaRaftServer.configSchema(), folder._2()))
                : Optional.empty();
    }

    private void holdElections() {
        UncleanRecovery.install(controller.orElseThrow(), () -> comparesLogs);
    }

    /** Kafka opens a listener's socket when its network threads exist and have not started. */
    private void protect(String listener, ClientGuard guard) {
        broker.socketServer().dataPlaneAcceptors().values().stream()
                .filter(acceptor -> acceptor.endPoint().listener().equals(listener))
                .flatMap(acceptor -> CollectionConverters.asJava(acceptor.processors()).stream())
                .forEach(processor -> guard.install(processor.selector()));
    }

    /**
     * Waits until this many brokers are alive. Otherwise the first client could not create a topic with the default
     * number of replicas.
     */
    private void awaitBrokers(int count) {
        ListenerName listener = new ListenerName(BrokerSettings.CLIENTS);
        long begin = Machine.ticker().nanos();
        while (broker.metadataCache().getAliveBrokerNodes(listener).size() < count
                && Machine.ticker().since(begin).compareTo(BROKERS_TIMEOUT) < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** The node still listens on the port: see {@link FirstUse}. */
    private static ServerSocketChannel openShared(InetSocketAddress address, int backlog, int bufferBytes)
            throws IOException {
        ServerSocketChannel socket = ServerSocketChannel.open();
        try {
            socket.setOption(StandardSocketOptions.SO_REUSEPORT, true).configureBlocking(false);
            if (bufferBytes != Selectable.USE_DEFAULT_BUFFER_SIZE) {
                socket.setOption(StandardSocketOptions.SO_RCVBUF, bufferBytes);
            }
            return socket.bind(address, backlog);
        } catch (IOException e) {
            socket.close();
            throw new IOException("Failed to bind " + address + ": " + e.getMessage(), e);
        }
    }

    private void intercept(String listener, Optional<SimulatedLinks> links) {
        SocketServer server = listener.equals(BrokerSettings.CONTROLLERS)
                ? controller.orElseThrow().socketServer()
                : broker.socketServer();
        RequestQueue.install(server.dataPlaneRequestChannel(), links, this::beforeHandling);
    }

    private void beforeHandling(Request request) {
        if (request.body() instanceof ProduceRequest produce) {
            retries.prepare(produce, broker);
        } else if (request.body() instanceof MetadataRequest metadata
                && metadata.allowAutoTopicCreation()
                && !metadata.isAllTopics()) {
            Authorizer user = BrokerContext.current()
                    .authorizer(RoleAuthorizer.caller(
                            request.context().principal(), request.context().clientAddress()));
            metadata.data().topics().forEach(topic -> missingTopics.requested(topic.name(), user));
        }
    }

    /** Formats an empty folder for this broker; leaves any other unchanged. */
    static void format(Map<String, String> settings, BrokerMap brokers, BrokerMap.Entry self) {
        KafkaConfig config = new KafkaConfig(settings, false);
        Formatter formatter = new Formatter()
                .setPrintStream(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))
                .setNodeId(self.id())
                .setClusterId(brokers.id())
                .setControllerListenerName(BrokerSettings.CONTROLLERS)
                .setMetadataLogDirectory(config.metadataLogDir())
                .addDirectory(config.metadataLogDir())
                .setIgnoreFormatted(true)
                .setHasDynamicQuorum(true);
        if (self.founder() && self.controller() && !self.started()) {
            formatter.setInitialControllers(DynamicVoters.parse(brokers.founders()));
        }
        try {
            formatter.run();
        } catch (Exception e) {
            throw new IllegalStateException("cannot prepare the folder " + config.metadataLogDir() + ": " + e, e);
        }
    }

    /** Starts the controller, if this node has one, and the replication of the metadata log. */
    void startQuorum(ControllerAddresses addresses) {
        controller.ifPresent(ControllerServer::startup);
        shared.startForBroker();
        addresses.install(shared.raftManager().client());
    }

    /** Returns the first committed metadata that meets the condition. That requires a majority of the controllers. */
    MetadataImage awaitMetadata(Predicate<MetadataImage> condition) throws InterruptedException, ExecutionException {
        CompletableFuture<MetadataImage> first = new CompletableFuture<>();
        MetadataPublisher publisher = new MetadataPublisher() {
            @Override
            public String name() {
                return "StartCheck";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
                if (condition.test(image)) {
                    first.complete(image);
                }
            }

            @Override
            public void close() {}
        };
        shared.loader().installPublishers(List.of(publisher)).get();
        MetadataImage metadata = first.get();
        shared.loader().removeAndClosePublisher(publisher).get();
        return metadata;
    }

    StartCheck.Identity identity() {
        KafkaConfig config = broker.config();
        // The broker has only one folder.
        Uuid directory = shared.metaPropsEnsemble()
                .logDirProps()
                .values()
                .iterator()
                .next()
                .directoryId()
                .orElseThrow();
        return new StartCheck.Identity(config.nodeId(), directory, String.valueOf(config.logFlushIntervalMessages()));
    }

    /**
     * Returns when the broker is serving, which may require other brokers to run.
     *
     * @param damaged as the checks before the start have found it
     */
    LocalReplicas start(Path folder, Map<PartitionId, Damage> damaged) {
        broker.startup();
        return new LocalReplicas(broker, Machine.disk(), folder, Machine.clock()::unixMillis, damaged);
    }

    /** From now on a partition waits for {@link #elect} after all its eligible replicas have crashed. */
    void compareLogs() {
        comparesLogs = true;
    }

    boolean isActiveController() {
        return controller.isPresent() && controller.get().controller().isActive();
    }

    void elect(List<Election> elections) throws InterruptedException, ExecutionException {
        UncleanRecovery.elect(controller.orElseThrow(), elections);
    }

    private boolean hasTopic(String name) {
        return broker.metadataCache().contains(name);
    }

    ReplicaManager replicas() {
        return broker.replicaManager();
    }

    boolean isRunning() {
        return !broker.isShutdown();
    }

    Load load() {
        Map<String, Long> found = new HashMap<>();
        boolean delayed = false;
        for (Map.Entry<MetricName, Metric> each :
                KafkaYammerMetrics.defaultRegistry().allMetrics().entrySet()) {
            MetricName name = each.getKey();
            String of = name.getType() + "." + name.getName();
            // Traffic has one metric per topic, and a total.
            if (LOAD.contains(of) && (of.equals(SIZE) || !name.hasScope())) {
                found.merge(of, number(each.getValue()), Long::sum);
                delayed |= name.getMBeanName().contains(DelayRelay.DELAYED + ",");
            }
        }
        List<Long> all = LOAD.stream().map(of -> found.getOrDefault(of, 0L)).toList();
        return new Load(
                true,
                all.get(0),
                all.get(1),
                all.get(2),
                all.get(3),
                all.get(4),
                all.get(5),
                all.get(6),
                all.get(7),
                delayed,
                internalReplicas(),
                offlinePartitions(),
                voters(),
                missingTopics.recent());
    }

    private int voters() {
        var metrics = broker.metrics();
        return ((Number) metrics.metric(metrics.metricName("number-of-voters", "raft-metrics"))
                        .metricValue())
                .intValue();
    }

    /** Counts the partitions of the whole cluster that have no leader. */
    private long offlinePartitions() {
        return broker.metadataCache().currentImage().topics().topicsByName().values().stream()
                .flatMap(topic -> topic.partitions().values().stream())
                .filter(partition -> !partition.hasLeader())
                .count();
    }

    private int internalReplicas() {
        return broker.metadataCache().currentImage().topics().topicsByName().values().stream()
                .filter(topic -> InternalTopics.contains(topic.name())
                        && !BrokerContext.current()
                                .residencies()
                                .of(Topics.id(topic.name()))
                                .restricts())
                .flatMap(topic -> topic.partitions().values().stream())
                .mapToInt(partition -> partition.replicas.length)
                .min()
                .orElse(BrokerMap.REPLICAS_MAX);
    }

    /** Kafka has no way to change this setting without a restart. */
    void setDefaultReplicationFactor(int factor) {
        controller.ifPresent(server -> KafkaPatches.setDefaultReplicationFactor(server, factor));
    }

    private static long number(Metric metric) {
        return switch (metric) {
            case Metered meter -> meter.count();
            case Gauge<?> gauge when gauge.value() instanceof Number number -> number.longValue();
            default -> 0;
        };
    }

    @Override
    public void close() {
        broker.shutdown(CLOSING_MAX);
        controller.ifPresent(ControllerServer::shutdown);
    }
}
