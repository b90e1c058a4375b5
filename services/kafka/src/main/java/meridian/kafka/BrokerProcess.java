package meridian.kafka;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.Access;
import meridian.access.AccessCodec;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.base.SerialTask;
import meridian.component.NodeContext;
import meridian.component.Topics;
import meridian.kafka.feed.Feeds;
import meridian.server.PipeRpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's connection to the process that runs {@link BrokerMain}. */
final class BrokerProcess implements AutoCloseable {
    static final String AOT_CACHE = "kafka.aot";

    private static final Logger LOG = LoggerFactory.getLogger(BrokerProcess.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);
    private static final long DIRECT_BYTES_MAX = 256 << 20;

    /** Classes, compiled code, stacks and the buffers of native compression libraries. */
    private static final long OVERHEAD_BYTES_MAX = 512 << 20;

    /** Above it the serial collector would pause for too long. */
    private static final long SERIAL_HEAP_BYTES_MAX = 2L << 30;

    /** The node's options that the process gets too. */
    private static final List<String> INHERITED = List.of(
            "-Djava.library.path=",
            "-XX:TieredStopAtLevel=",
            "-XX:MaxInlineLevel=",
            "-XX:FreqInlineSize=",
            "-XX:InlineSmallCode=");

    private final PipeRpc broker;
    private final NodeContext node;
    private final SerialTask accessUpdates = SerialTask.of(this::sendAccess, Thread::startVirtualThread);
    private final Object accessLock = new Object();
    private long sentAccessRevision;
    private SimulatedLinks.Shapes sentLinks = SimulatedLinks.Shapes.NONE;
    private CompletableFuture<?> lastHeartbeat = CompletableFuture.completedFuture("");
    private volatile Broker.Load lastLoad = Broker.Load.UNKNOWN;

    BrokerProcess(Process process, NodeContext node, FeedRegistry feeds) {
        this.node = node;
        this.broker = new PipeRpc(process.getOutputStream());

        broker.handle(BrokerApi.LOGIN, this::login);
        broker.perform(BrokerApi.AUDIT, node.audit()::record);
        broker.handle(BrokerApi.READ, query -> feeds.storeOf(query.space()).read(query));
        broker.perform(
                BrokerApi.DELETE, deletion -> feeds.storeOf(deletion.space()).delete(deletion));
        Thread.ofPlatform().name("kafka-pipe").daemon().start(() -> broker.serve(process.getInputStream()));
    }

    /** With the AOT cache of the node's build, if it has one. */
    static List<String> command(long heapBytes) {
        Path cache = Path.of(System.getProperty("meridian.build", ""), AOT_CACHE);
        return command(
                heapBytes,
                Machine.disk().exists(cache) ? List.of("-XX:AOTCache=" + cache) : List.of(),
                BrokerMain.class);
    }

    static List<String> command(long heapBytes, List<String> options, Class<?> main) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + Math.min(heapBytes, 64 << 20),
                "-Xmx" + heapBytes,
                "-XX:MaxDirectMemorySize=" + DIRECT_BYTES_MAX,
                heapBytes > SERIAL_HEAP_BYTES_MAX ? "-XX:+UseG1GC" : "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseCompactObjectHeaders",
                // Standard output is the pipe to the node.
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-Xlog:all=warning,aot*=error:stderr",
                // It is killed after its shutdown, and would leave this file behind.
                "-XX:+PerfDisableSharedMem",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogback.configurationFile=meridian/kafka/broker-process.xml"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.stream().anyMatch(option::startsWith))
                .forEach(command::add);
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        return command;
    }

    static long memoryBytesMax(long heapBytes) {
        return heapBytes + heapBytes / 8 + DIRECT_BYTES_MAX + OVERHEAD_BYTES_MAX;
    }

    void format(BrokerApi.Launch launch) throws InterruptedException, ExecutionException {
        broker.call(BrokerApi.FORMAT, launch).get();
    }

    /** Returns when the broker is serving. */
    void start(BrokerApi.Launch launch) throws InterruptedException, ExecutionException {
        heartbeat().get();
        sendAccessNow();
        broker.call(BrokerApi.START, launch).get();
    }

    /** Sends a heartbeat without waiting. Returns whether the last one has been answered. */
    boolean poll() {
        if (!lastHeartbeat.isDone()) {
            return false;
        }
        lastHeartbeat = heartbeat();
        return true;
    }

    private CompletableFuture<?> heartbeat() {
        return broker.call(
                BrokerApi.HEARTBEAT,
                new BrokerApi.Heartbeat(
                        node.ports().clock().unixMillis(),
                        node.diskAlarm().refusal().orElse("")));
    }

    /** Does not block. */
    void accessChanged() {
        accessUpdates.signal();
    }

    private void sendAccess() {
        try {
            sendAccessNow();
        } catch (InterruptedException | ExecutionException e) {
            LOG.debug("Failed to send users and roles to the broker", e);
        }
    }

    private void sendAccessNow() throws InterruptedException, ExecutionException {
        synchronized (accessLock) {
            Access access = node.access().state();
            if (access.revision() != sentAccessRevision) {
                ByteWriter out = new ByteWriter(1 << 10);
                AccessCodec.writeAll(out, access);
                broker.call(BrokerApi.SET_ACCESS, Bytes.wrap(out.toArray())).get();
                sentAccessRevision = access.revision();
            }
        }
    }

    Future<Topics.Page> read(Topics.Read request) {
        return broker.call(BrokerApi.READ_MESSAGES, request);
    }

    void setFeeds(Feeds.Wanted feeds) throws InterruptedException, ExecutionException {
        broker.call(BrokerApi.SET_FEEDS, feeds).get();
    }

    /** Returns when they are in force, or the process has not responded in time. */
    synchronized void setLinks(SimulatedLinks.Shapes shapes) {
        if (!shapes.equals(sentLinks)) {
            sentLinks = broker.call(BrokerApi.SET_LINKS, shapes)
                    .orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .handle((_, failure) -> failure == null ? shapes : sentLinks)
                    .join();
        }
    }

    private Bytes login(BrokerApi.Login login) throws InterruptedException, ExecutionException {
        ByteWriter out = new ByteWriter(1 << 6);
        node.access()
                .login(login.name(), login.secret(), login.host())
                .get()
                .ifPresent(caller -> AccessCodec.writeCaller(out, caller));
        // The broker must know the user before the user's first request.
        sendAccessNow();
        return Bytes.wrap(out.toArray());
    }

    /** The last known load if the process does not respond in time. */
    Broker.Load load() {
        try {
            lastLoad = broker.call(BrokerApi.LOAD, true).get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Failed to get the broker's load", e);
        }
        return lastLoad;
    }

    /** Lets the broker transfer leadership of its partitions. An interrupt does not shorten that. */
    @Override
    public void close() {
        broker.call(BrokerApi.STOP, true)
                .orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null)
                .join();
    }
}
