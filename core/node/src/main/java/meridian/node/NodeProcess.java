package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import meridian.base.Environment;
import meridian.base.Version;
import meridian.raft.Replicator;
import meridian.server.Refusal;
import meridian.server.Tasks;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lifecycle of a node process: starts, serves until stopped or a fatal error occurs, and shuts down gracefully. */
public final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);
    private static final Runtime.Version JAVA_OLDEST = Runtime.Version.parse("25.0.3");
    private static final int EXIT_OK = 0;
    private static final int EXIT_FAILED = 1;

    /** It is EX_CONFIG of sysexits.h. The systemd unit does not restart a node that exits with it. */
    private static final int EXIT_REMOVED = 78;

    private final NodeConfig config;
    private final PrintStream errors;
    private final boolean console;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicBoolean failed = new AtomicBoolean();
    private volatile int failureCode = EXIT_FAILED;
    private volatile Runnable onSignal = () -> {};
    private @Nullable Thread starting = Thread.currentThread();

    /**
     * @param errors receives startup errors
     * @param console whether to also log to the terminal
     */
    public NodeProcess(NodeConfig config, PrintStream errors, boolean console) {
        this.config = config;
        this.errors = errors;
        this.console = console;
    }

    /** Runs this after a signal, before the node stops. */
    public void onSignal(Runnable action) {
        onSignal = action;
    }

    /** Returns the exit code once the node has stopped. Must be called by the thread that created this object. */
    public int run() {
        return run(Optional.empty());
    }

    /** As above, and watches the configuration file for changes. */
    public int run(Path file) {
        return run(Optional.of(file));
    }

    private int run(Optional<Path> file) {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(this::stopOrderly));
        Thread.setDefaultUncaughtExceptionHandler(Tasks.handler(this::fail));
        Environment ports = Environment.ofMachine();
        try {
            requireJava();
            serve(file, ports);
        } catch (Refusal e) {
            LOG.error("{}", e.getMessage());
            errors.println(e.getMessage());
            failed.set(true);
        } catch (InterruptedException e) {
            LOG.info("stopped while it was starting");
        } catch (RuntimeException e) {
            aborted(e);
        } finally {
            stopped.countDown();
        }
        // A clone or a fenced node would be refused again at each restart.
        if (failed.get() && DataFolder.isBarred(config.node().data(), ports.disk())) {
            return EXIT_REMOVED;
        }
        return failed.get() ? failureCode : EXIT_OK;
    }

    /** An interrupted start may also fail on a file or socket that the interrupt closed. */
    private void aborted(RuntimeException failure) {
        if (stop.getCount() == 0) {
            LOG.info("stopped while it was starting ({})", failure.toString());
        } else {
            LOG.error("the node failed", failure);
            errors.println(config.node().id() + " aborted: " + failure);
            failed.set(true);
        }
    }

    private static void requireJava() {
        if (Runtime.version().compareToIgnoreOptional(JAVA_OLDEST) < 0) {
            throw new Refusal(
                    REFUSED,
                    "This is Java " + Runtime.version() + " and Meridian needs " + JAVA_OLDEST
                            + " or newer: set JAVA_HOME to such a JDK.");
        }
    }

    private void serve(Optional<Path> file, Environment ports) throws InterruptedException {
        try (DataFolder folder = DataFolder.open(config, ports);
                Logs _ = Logs.open(folder.logFile(), config.log(), console)) {
            LOG.info(
                    "node {} of cluster '{}' starts, Meridian {}, Java {}, process {}",
                    config.node().id(),
                    config.cluster().name(),
                    Version.MERIDIAN,
                    Runtime.version(),
                    ProcessHandle.current().pid());
            try (Node _ = Node.start(config, file, folder, ports, this::fail)) {
                startIsOver();
                stop.await();
                LOG.info("stopping");
            }
            LOG.info("stopped");
        }
    }

    /** A start may wait forever for other nodes; a stop in progress must not be interrupted. */
    private synchronized void interruptStart() {
        if (starting != null) {
            starting.interrupt();
        }
    }

    private synchronized void startIsOver() {
        starting = null;
    }

    /** Requests a stop; {@link #run} returns when it is complete. */
    public void stop() {
        stop.countDown();
        interruptStart();
    }

    /** Signal handler. The process exits when this returns, so it waits until the node has stopped or timed out. */
    private void stopOrderly() {
        onSignal.run();
        stop();
        try {
            Duration limit = config.node().stopTimeout();
            if (!stopped.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("not stopped after {} s ({}): exiting anyway", limit.toSeconds(), "node.stop-timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Handles a fatal error: allows the usual graceful shutdown timeout, then exits immediately. */
    private void fail(String what, Throwable failure) {
        if (!(failure instanceof Replicator.Removed)) {
            LOG.error("{}: the node stops", what, failure);
        } else if (failureCode != EXIT_REMOVED) {
            failureCode = EXIT_REMOVED;
            LOG.error("{}. The node stops.", failure.getMessage());
        }
        if (failed.compareAndSet(false, true)) {
            stop.countDown();
            Thread.ofPlatform().daemon().name("last-resort").start(this::haltAfterTimeout);
        }
    }

    private void haltAfterTimeout() {
        try {
            if (stopped.await(config.node().stopTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            LOG.warn("interrupted while stopping");
        }
        Runtime.getRuntime().halt(failureCode);
    }
}
