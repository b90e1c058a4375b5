package meridian.kafka;

import java.io.PrintStream;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import meridian.access.Access;
import meridian.access.AccessCodec;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.base.DiskReserve;
import meridian.base.Machine;
import meridian.kafka.BrokerApi.Launch;
import meridian.kafka.BrokerApi.Tls;
import meridian.kafka.delay.DelayRelay;
import meridian.kafka.feed.Feeds;
import meridian.kafka.security.BrokerContext;
import meridian.kafka.security.ClientGuard;
import meridian.kafka.security.ReloadedTls;
import meridian.server.PipeRpc;
import org.jspecify.annotations.Nullable;

/** The main class of Kafka's process: the broker, the delay relay and the feeds. {@link BrokerProcess} controls it. */
public final class BrokerMain implements BrokerContext {
    private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

    /** Scanning Kafka's thousands of metrics is expensive. */
    private static final int ROUNDS_BETWEEN_RELAY_CHECKS = 5;

    /** A login blocks one of the broker's network threads. */
    private static final int LOGIN_TIMEOUT_SECONDS = 5;

    /** A request can name thousands of resources, and must not displace the rest of the audit log. */
    private static final int AUDIT_ENTRIES_PER_ROUND = 50;

    /**
     * A broker whose node is frozen would keep leading partitions, although it cannot check logins or learn of revocations. In
     * rounds, not in time, so that a suspended machine does not count.
     */
    private static final int ROUNDS_WITHOUT_HEARTBEAT_MAX = 15;

    private final PipeRpc node;
    /** Negative until the node sends heartbeats regularly, which is after the start. */
    private final AtomicInteger roundsWithoutHeartbeat = new AtomicInteger(Integer.MIN_VALUE);

    private final ClientGuard guard = new ClientGuard(this);
    private final SimulatedLinks links = new SimulatedLinks();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Semaphore auditSlots = new Semaphore(AUDIT_ENTRIES_PER_ROUND);

    private volatile @Nullable Broker broker;
    private volatile @Nullable DelayRelay relay;
    private volatile @Nullable Feeds feeds;
    private volatile @Nullable DiskReserve reserve;
    private volatile Access access = Access.EMPTY;
    private volatile String diskRefusal = "";
    private volatile boolean plaintext;

    /** Offset from this machine's clock to the node's, which follows the cluster. */
    private volatile long clockOffsetMillis;

    BrokerMain(PipeRpc node) {
        this.node = node;
        node.perform(BrokerApi.FORMAT, this::format);
        node.perform(BrokerApi.START, this::start);
        node.perform(BrokerApi.HEARTBEAT, this::heartbeat);
        node.perform(BrokerApi.SET_LINKS, links::set);
        node.perform(BrokerApi.SET_ACCESS, this::setAccess);
        node.perform(
                BrokerApi.SET_FEEDS,
                wanted -> Objects.requireNonNull(feeds, "set by start").run(wanted));
        node.handle(
                BrokerApi.LOAD,
                _ -> Objects.requireNonNull(broker, "set by start").load());
        node.perform(BrokerApi.STOP, _ -> stop());
    }

    public static void main(String... arguments) {
        PrintStream out = System.out;
        // Library output must not corrupt the RPC stream.
        System.setOut(System.err);
        PipeRpc rpc = new PipeRpc(out);
        BrokerMain main = new BrokerMain(rpc);
        // A signal to the process group, as from Ctrl-C or systemd, arrives before the node asks it to stop.
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(main::stop));
        rpc.serve(System.in);
        Runtime.getRuntime().halt(0);
    }

    void format(Launch launch) {
        BrokerMap brokers = BrokerMap.parse(launch.brokers());
        Broker.format(launch.settings(), brokers, brokers.of(launch.node()));
    }

    void start(Launch launch) {
        ReloadedTls.install(Machine.disk(), Tls.files(launch.clientTls()), Tls.files(launch.nodeTls()));
        plaintext = launch.clientTls() == null;
        BrokerContext.CURRENT.set(this);
        Path folder = Path.of(Objects.requireNonNull(launch.settings().get("log.dirs")));
        reserve = new DiskReserve(Machine.disk(), folder, launch.diskReserve());
        Broker started = Broker.start(
                launch.settings(),
                BrokerMap.parse(launch.brokers()).startingWith(launch.node()),
                guard,
                Optional.of(links).filter(_ -> launch.shapingAllowed()));
        broker = started;
        node.handle(BrokerApi.READ_MESSAGES, new MessageReader(launch.client())::read);
        feeds = new Feeds(new BrokerApi.RemoteFeedStore(node), launch.client());
        Thread.ofPlatform().daemon().name("broker-watch").start(() -> watch(started, launch));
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
                if (roundsWithoutHeartbeat.incrementAndGet() > ROUNDS_WITHOUT_HEARTBEAT_MAX) {
                    // Without a message, which would block if the pipe is full.
                    Runtime.getRuntime().halt(1);
                }
                auditSlots.release(AUDIT_ENTRIES_PER_ROUND - auditSlots.availablePermits());
                if (relay == null
                        && round++ % ROUNDS_BETWEEN_RELAY_CHECKS == 0
                        && started.load().delayed()) {
                    relay = DelayRelay.start(launch.client(), launch.node(), this::unixMillis);
                }
            } while (!closing.await(WATCH_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void heartbeat(BrokerApi.Heartbeat heartbeat) {
        clockOffsetMillis = heartbeat.unixMillis() - Machine.clock().unixMillis();
        diskRefusal = heartbeat.diskRefusal();
        if (broker != null) {
            roundsWithoutHeartbeat.set(0);
        }
    }

    private void setAccess(Bytes encoded) {
        access = AccessCodec.readAll(new ByteReader(encoded.array()));
        guard.closeRevoked();
    }

    synchronized void stop() {
        closing.countDown();
        Optional.ofNullable(feeds).ifPresent(Feeds::close);
        Optional.ofNullable(relay).ifPresent(DelayRelay::close);
        Optional.ofNullable(broker).ifPresent(Broker::close);
    }

    @Override
    public Access access() {
        return access;
    }

    /** Without TLS, other machines reach the port only if {@code node.allow-insecure} is set. */
    @Override
    public Caller anonymous(InetAddress client) {
        return plaintext || client.isLoopbackAddress() ? Caller.ANONYMOUS : Caller.UNAUTHENTICATED;
    }

    @Override
    public long unixMillis() {
        return Machine.clock().unixMillis() + clockOffsetMillis;
    }

    @Override
    public Optional<Caller> login(String name, String secret, String host) {
        Bytes caller = node.call(BrokerApi.LOGIN, new BrokerApi.Login(name, secret, host))
                .orTimeout(LOGIN_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(_ -> Bytes.EMPTY)
                .join();
        return caller.isEmpty()
                ? Optional.empty()
                : Optional.of(AccessCodec.readCaller(new ByteReader(caller.array())));
    }

    @Override
    public void audit(AuditEntry entry) {
        if (auditSlots.tryAcquire()) {
            node.call(BrokerApi.AUDIT, entry);
        }
    }

    /** A producer can fill a small reserve between two heartbeats, so the local disk is checked each time. */
    @Override
    public Optional<String> diskRefusal() {
        return Objects.requireNonNull(reserve, "set by start").available() < 0
                ? Optional.of("The disk is full, except for node.disk-reserve")
                : Optional.of(diskRefusal).filter(text -> !text.isEmpty());
    }
}
