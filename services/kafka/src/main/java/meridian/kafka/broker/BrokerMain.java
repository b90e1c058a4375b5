package meridian.kafka.broker;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import meridian.access.Access;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.base.DiskReserve;
import meridian.base.Machine;
import meridian.base.SpareCopy;
import meridian.cluster.ResidencyTable;
import meridian.component.PendingRestore;
import meridian.component.RemoteAccess;
import meridian.kafka.broker.BrokerApi.Launch;
import meridian.kafka.delay.DelayRelay;
import meridian.kafka.feed.Feeds;
import meridian.kafka.membership.BrokerMap;
import meridian.kafka.patch.ClientGuard;
import meridian.kafka.patch.ControllerAddresses;
import meridian.kafka.repair.Damage;
import meridian.kafka.repair.Election;
import meridian.kafka.repair.LocalReplicas;
import meridian.kafka.repair.MetadataCheck;
import meridian.kafka.repair.PartitionId;
import meridian.kafka.repair.StartCheck;
import meridian.kafka.security.BrokerContext;
import meridian.server.ChildJvm;
import meridian.server.PipeRpc;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.raft.DynamicVoters;
import org.jspecify.annotations.Nullable;

/** The main class of Kafka's process: the broker, the delay relay and the feeds. {@link BrokerProcess} controls it. */
public final class BrokerMain implements BrokerContext {
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

    /** A controller with a damaged metadata log waits this long for a leader, and then exits with the reason. */
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(15);

    /** Scanning Kafka's thousands of metrics is expensive. */
    private static final int ROUNDS_BETWEEN_RELAY_CHECKS = 5;

    private final PipeRpc node;
    private final RemoteAccess access;

    private final ClientGuard guard = new ClientGuard(this);
    private final SimulatedLinks links = new SimulatedLinks();
    private final ControllerAddresses controllers = new ControllerAddresses();
    private final CountDownLatch closing = new CountDownLatch(1);

    private volatile @Nullable Broker broker;
    private volatile @Nullable DelayRelay relay;
    private volatile @Nullable Feeds feeds;
    private volatile @Nullable DiskReserve reserve;
    private volatile boolean plaintext;
    private volatile ResidencyTable residencies = ResidencyTable.EMPTY;

    BrokerMain(PipeRpc node) {
        this.node = node;
        this.access = new RemoteAccess(node, guard::closeRevoked);
        node.handle(BrokerApi.REPAIR_FILE, file -> new SpareCopy(Machine.disk(), Path.of(file)).repair());
        node.perform(BrokerApi.FORMAT, this::format);
        node.perform(BrokerApi.START, this::start);
        node.perform(BrokerApi.SET_LINKS, links::set);
        node.perform(BrokerApi.SET_BROKERS, controllers::set);
        node.perform(BrokerApi.REFUSE_CLIENTS, guard::refuseAll);
        node.perform(BrokerApi.ALLOW_CLIENTS, guard::allow);
        node.perform(BrokerApi.SET_RESIDENCIES, table -> residencies = table);
        node.perform(
                BrokerApi.SET_FEEDS,
                wanted -> Objects.requireNonNull(feeds, "set by start").run(wanted));
        node.handle(
                BrokerApi.LOAD,
                _ -> Objects.requireNonNull(broker, "set by start").load());
        node.perform(
                BrokerApi.SET_REPLICATION_FACTOR,
                factor -> Objects.requireNonNull(broker, "set by start").setDefaultReplicationFactor(factor));
        node.perform(BrokerApi.STOP, _ -> stop());
    }

    public static void main(String... arguments) {
        PipeRpc rpc = ChildJvm.connectToNode();
        BrokerMain main = new BrokerMain(rpc);
        // A signal to the process group, as from Ctrl-C or systemd, arrives before the node asks it to stop.
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(main::stop));
        rpc.serve(System.in);
        Runtime.getRuntime().halt(0);
    }

    void format(Launch launch) {
        BrokerMap brokers = launch.brokers();
        Broker.format(launch.settings(), brokers, brokers.of(launch.node()));
    }

    void start(Launch launch) throws InterruptedException, ExecutionException {
        plaintext = !launch.hasClientTls();
        BrokerContext.CURRENT.set(this);
        Path folder = Path.of(Objects.requireNonNull(launch.settings().get("log.dirs")));
        reserve = new DiskReserve(Machine.disk(), folder, launch.diskReserve());
        Map<PartitionId, Damage> damaged = new HashMap<>();
        MetadataCheck.Mark mark = launch.mark();
        if (mark != null) {
            new MetadataCheck(Machine.disk(), folder)
                    .run(mark, () -> othersHaveLeader(launch), Machine.clock().unixMillis())
                    .ifPresent(damage -> damaged.put(MetadataCheck.PARTITION, damage));
        }
        Broker started = new Broker(
                launch.settings(),
                launch.brokers().startingWith(launch.node()),
                guard,
                Optional.of(links).filter(_ -> launch.shapingAllowed()));
        new SpareCopy(Machine.disk(), folder.resolve(BrokerSettings.FORMATTED)).keep();
        if (mark != null) {
            started.compareLogs();
        }
        if (launch.isAlone()) {
            String voter = started.identity().broker() + "@" + launch.brokers().controllers() + ":"
                    + started.identity().directory();
            new MetadataCheck(Machine.disk(), folder)
                    .appendVoters(
                            DynamicVoters.parse(voter).toVoterSet(BrokerSettings.CONTROLLERS),
                            Machine.clock().unixMillis());
        }
        started.startQuorum(controllers);
        if (mark != null && launch.brokers().of(launch.node()).started()) {
            StartCheck check = new StartCheck(
                    Machine.disk(), folder, started.identity(), Machine.clock().unixMillis());
            damaged.putAll(check.run(started.awaitMetadata(_ -> true)));
            started.awaitMetadata(check::mayLoadLogs);
        }
        serveRecovery(started, started.start(folder, damaged));
        broker = started;
        node.handle(BrokerApi.READ_MESSAGES, new MessageReader(launch.client())::read);
        node.handle(BrokerApi.FETCH, new TopicFetcher(launch.client())::fetch);
        node.handle(BrokerApi.EXPORT, new PartitionReader(launch.client())::read);
        node.perform(BrokerApi.IMPORT, new PartitionWriter(started.replicas())::append);
        feeds = new Feeds(new BrokerApi.RemoteFeedStore(node), launch.client());
        Thread.ofPlatform().daemon().name("broker-watch").start(() -> watch(started, launch));
    }

    /** This node's controller does not run yet, so a leader has been elected without it. */
    private static boolean othersHaveLeader(Launch launch) {
        BrokerMap others = launch.brokers().without(launch.node());
        if (others.controllerCount() == 0) {
            return false;
        }
        Map<String, Object> settings = new HashMap<>(launch.client());
        settings.remove("bootstrap.servers");
        settings.put("bootstrap.controllers", others.controllers());
        try (AdminLease lease = new AdminLease(Admin.create(settings))) {
            var options = new DescribeMetadataQuorumOptions().timeoutMs((int) LEADER_TIMEOUT.toMillis());
            return lease.admin()
                            .describeMetadataQuorum(options)
                            .quorumInfo()
                            .get()
                            .highWatermark()
                    > 0;
        } catch (ExecutionException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void serveRecovery(Broker started, LocalReplicas replicas) {
        node.handle(BrokerApi.REPORT, _ -> {
            started.compareLogs();
            return replicas.report(started.isActiveController());
        });
        node.handle(
                BrokerApi.DESCRIBE_LOGS, ids -> replicas.describe(List.of(ids)).toArray(Election.Log[]::new));
        node.perform(BrokerApi.ELECT, elections -> started.elect(List.of(elections)));
        node.handle(BrokerApi.ACCEPT_LOSS, replicas::acceptLoss);
    }

    /** Starts the delay relay when it is needed, and exits the process if the broker shuts itself down. */
    private void watch(Broker started, Launch launch) {
        try {
            long round = 0;
            do {
                if (!started.isRunning() && closing.getCount() > 0) {
                    System.err.println("The broker has shut itself down.");
                    Runtime.getRuntime().halt(1);
                }
                guard.closeRevoked();
                guard.closeStalled();
                access.tick();
                if (relay == null
                        && !restoring().isAny()
                        && round++ % ROUNDS_BETWEEN_RELAY_CHECKS == 0
                        && started.load().delayed()) {
                    relay = DelayRelay.start(launch.client(), launch.node(), this::unixMillis);
                }
            } while (!closing.await(WATCH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void stop() {
        closing.countDown();
        Optional.ofNullable(feeds).ifPresent(Feeds::close);
        Optional.ofNullable(relay).ifPresent(DelayRelay::close);
        Optional.ofNullable(broker).ifPresent(Broker::close);
    }

    @Override
    public Access access() {
        return access.state();
    }

    /** Without TLS, other machines reach the port only if {@code node.allow-insecure} is set. */
    @Override
    public Caller anonymous(InetAddress client) {
        return plaintext || client.isLoopbackAddress() ? Caller.ANONYMOUS : Caller.UNAUTHENTICATED;
    }

    @Override
    public PendingRestore.Missing restoring() {
        return access.restoring();
    }

    @Override
    public long unixMillis() {
        return access.unixMillis();
    }

    @Override
    public CompletableFuture<Optional<Caller>> login(String name, String secret, String host) {
        return access.login(name, secret, host);
    }

    @Override
    public void audit(AuditEntry entry) {
        access.audit(entry);
    }

    /** A producer can fill a small reserve between two heartbeats, so the local disk is checked each time. */
    @Override
    public Optional<String> diskRefusal() {
        return Objects.requireNonNull(reserve, "set by start").available() < 0
                ? Optional.of("The disk is full, except for node.disk-reserve")
                : access.diskRefusal();
    }

    @Override
    public ResidencyTable residencies() {
        return residencies;
    }
}
