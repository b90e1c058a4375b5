package meridian.testkit.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.base.Machine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Code that must withstand any input. As a test, a subclass runs its saved {@link Inputs}; {@code ./meridian fuzz} runs
 * it with inputs that Jazzer derives from those.
 *
 * <p>A finding is an exception that {@link #accept} throws, one that any thread logs or dies of (see {@link
 * LoggedFailures}), or memory or processor time out of proportion to the input. All threads of the process count, so
 * the test is isolated.
 */
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class FuzzTarget {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final ClassLoadingMXBean CLASSES = ManagementFactory.getClassLoadingMXBean();
    private static final int REPEATS = 3;
    private static final int REPEATS_MAX = 20;
    private static final long ALLOCATED_BYTES_PER_BYTE = 1 << 10;

    private final LoggedFailures logged = new LoggedFailures();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    /** What any input may cost. Memory counts all allocations, and each byte of the input adds 1 KiB to it. */
    public record Allowance(long allocatedBytes, Duration cpuTime) {
        public static final Allowance USUAL = new Allowance(32 << 20, Duration.ofSeconds(2));
    }

    /** Tells NullAway that {@link #start} sets the fields. */
    protected @interface Initializer {}

    /** Handles one input, and catches only the exceptions with which the code refuses an invalid one. */
    protected abstract void accept(byte[] input) throws Exception;

    /** Starts what many inputs share. The fuzzer restarts it now and then, because inputs leave data behind. */
    protected void start() throws Exception {}

    /** Returns the resource, and closes it after the last input. */
    protected final <T extends AutoCloseable> T closing(T resource) {
        resources.push(resource);
        return resource;
    }

    /** A new folder, which is deleted after the last input. */
    protected final Path temporaryFolder() throws IOException {
        Path folder = Files.createTempDirectory("meridian-fuzz");
        resources.push(() -> Machine.disk().delete(folder));
        return folder;
    }

    /** The fuzzer produces requests that wait, such as long polls, and must not wait for them. No saved input does. */
    protected static Duration responseTimeout() {
        return Duration.ofMillis(Fuzzer.isRunning() ? 50 : 30_000);
    }

    /** Whether a library reports invalid input by logging any exception with this logger. */
    protected boolean logsInvalidInput(String logger) {
        return false;
    }

    protected Allowance allowance(String input) {
        return Allowance.USUAL;
    }

    @BeforeAll
    final void open() throws Exception {
        start();
        logged.watch(this::logsInvalidInput);
    }

    @AfterAll
    final void close() throws Exception {
        logged.close();
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @TestFactory
    final Stream<DynamicTest> no_saved_input_is_a_finding() {
        return Inputs.saved(getClass()).stream()
                .map(input -> DynamicTest.dynamicTest(Inputs.line(input), () -> check(input)));
    }

    final void check(byte[] abbreviated) throws Exception {
        byte[] input = Inputs.expand(abbreviated);
        Optional<String> excess = run(input);
        // Loading and instrumenting classes costs much too, so an excess counts only if it recurs in runs that load
        // none.
        for (int i = 0, confirmed = 0; i < REPEATS_MAX && confirmed < REPEATS && excess.isPresent(); i++) {
            long loaded = CLASSES.getTotalLoadedClassCount();
            awaitIdleThreads();
            excess = run(input);
            confirmed += loaded == CLASSES.getTotalLoadedClassCount() ? 1 : 0;
        }
        if (excess.isPresent()) {
            throw new AssertionError("An input of " + input.length + " bytes " + excess.get());
        }
    }

    /** Other threads may still be working on earlier inputs. It gives up after five seconds. */
    private static void awaitIdleThreads() {
        long allocated = Long.MAX_VALUE;
        for (int i = 0; i < 50 && allocated > 1 << 20; i++) {
            long before = THREADS.getTotalThreadAllocatedBytes();
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            allocated = THREADS.getTotalThreadAllocatedBytes() - before;
        }
    }

    private Optional<String> run(byte[] input) throws Exception {
        long allocatedBefore = THREADS.getTotalThreadAllocatedBytes();
        Duration cpuTimeBefore = cpuTime();
        accept(input);
        logged.throwIfAny();
        long allocated = THREADS.getTotalThreadAllocatedBytes() - allocatedBefore;
        Duration cpuTime = cpuTime().minus(cpuTimeBefore);
        Allowance allowance = allowance(new String(input, ISO_8859_1));
        if (allocated > allowance.allocatedBytes + input.length * ALLOCATED_BYTES_PER_BYTE) {
            return Optional.of("allocated " + (allocated >> 20) + " MiB");
        }
        return cpuTime.compareTo(allowance.cpuTime) > 0
                ? Optional.of("took " + cpuTime.toMillis() + " ms of processor time")
                : Optional.empty();
    }

    /** Of the process's threads, without the compilers and the garbage collector. */
    static Duration cpuTime() {
        return Duration.ofNanos(LongStream.of(THREADS.getThreadCpuTime(THREADS.getAllThreadIds()))
                .sum());
    }
}
