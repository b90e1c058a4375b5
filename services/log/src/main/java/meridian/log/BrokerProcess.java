package meridian.log;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.base.Clock;
import meridian.log.security.Decisions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's connection to the process that runs {@link BrokerMain}. */
final class BrokerProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerProcess.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(4);
    private static final long DIRECT_BYTES_MAX = 256 << 20;

    /** Classes, compiled code, stacks and the buffers of native compression libraries. */
    private static final long OVERHEAD_BYTES_MAX = 512 << 20;

    /** Above it the serial collector would pause for too long. */
    private static final long SERIAL_HEAP_BYTES_MAX = 1 << 30;

    /** The node's options that the process gets too. */
    private static final List<String> INHERITED = List.of(
            "-Djava.library.path=",
            "-Djava.io.tmpdir=",
            "-XX:TieredStopAtLevel=",
            "-XX:MaxInlineLevel=",
            "-XX:FreqInlineSize=",
            "-XX:InlineSmallCode=");

    private final LineCalls calls;
    private final Clock clock;
    private CompletableFuture<?> lastPoll = CompletableFuture.completedFuture("");
    private volatile Broker.Load lastLoad = Broker.Load.UNKNOWN;

    BrokerProcess(Process process, Decisions decisions, Clock clock) {
        this.clock = clock;
        this.calls = new LineCalls(
                process.getOutputStream(),
                (request, body) -> BrokerMain.AskedDecisions.answer(decisions, request, body));
        Thread.ofPlatform().name("kafka-pipe").daemon().start(() -> calls.run(process.getInputStream()));
    }

    static List<String> command(long heapBytes) {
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
                "-Xlog:all=warning:stderr",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dlogback.configurationFile=meridian/log/broker-process.xml"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.stream().anyMatch(option::startsWith))
                .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), BrokerMain.class.getName()));
        return command;
    }

    static long memoryBytesMax(long heapBytes) {
        return heapBytes + heapBytes / 8 + DIRECT_BYTES_MAX + OVERHEAD_BYTES_MAX;
    }

    void format(BrokerMain.Launch launch) throws InterruptedException, ExecutionException {
        calls.ask(BrokerMain.FORMAT, launch).get();
    }

    /** Returns when the broker serves. */
    void start(BrokerMain.Launch launch) throws InterruptedException, ExecutionException {
        calls.ask(BrokerMain.POLL, clock.unixMillis()).get();
        calls.ask(BrokerMain.START, launch).get();
    }

    /** Sends the node's time, without waiting. Returns whether the last poll has been answered. */
    boolean poll() {
        if (!lastPoll.isDone()) {
            return false;
        }
        lastPoll = calls.ask(BrokerMain.POLL, clock.unixMillis());
        return true;
    }

    /** The last known load if the process does not respond in time. */
    Broker.Load load() {
        try {
            lastLoad = LineCalls.read(
                    calls.ask(BrokerMain.LOAD, "").get(RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                    Broker.Load.class);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Failed to get the broker's load", e);
        }
        return lastLoad;
    }

    /** Lets the broker hand over the partitions that it leads. An interrupt does not shorten that. */
    @Override
    public void close() {
        calls.ask(BrokerMain.CLOSE, "")
                .orTimeout(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null)
                .join();
    }
}
