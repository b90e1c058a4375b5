package meridian.edge.command;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.command.ExitCode;
import meridian.command.Screen;
import meridian.edge.Gateway;
import meridian.edge.GatewayContext;
import meridian.edge.GatewayFile;
import meridian.server.Metrics;
import meridian.server.Tasks;
import meridian.server.trace.Tracer;
import meridian.server.trace.TracingConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A standalone gateway process: it serves until a stop signal, and then shuts down gracefully. */
final class GatewayProcess {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayProcess.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Path file;
    private final Duration drainMax;
    private final Screen screen;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);

    /**
     * @param drainMax how long to wait for requests in flight at shutdown
     * @param screen for startup errors
     */
    GatewayProcess(Path file, Duration drainMax, Screen screen) {
        this.file = file;
        this.drainMax = drainMax;
        this.screen = screen;
    }

    /** Returns the exit code when it has stopped. */
    int run() {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(this::stopOrderly));
        // A gateway owns no replicated state, so no exception stops it.
        Thread.setDefaultUncaughtExceptionHandler(Tasks.handler(Tasks::failed));
        GatewayContext context = GatewayContext.alone().traced(TracingConfig.of(System.getenv()));
        try (Metrics _ = context.metrics().withProcess();
                GatewayFile followed = GatewayFile.follow(file, context)) {
            LOG.info("Gateway started: config={}", file);
            stop.await();
            drain(followed.gateway());
            context.tracer().ifPresent(Tracer::close);
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            screen.remark(file + ":\n" + e.getMessage());
        } catch (UncheckedIOException e) {
            screen.remark("Cannot read " + file + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopped.countDown();
        }
        return ExitCode.FAILED;
    }

    private void drain(Gateway gateway) throws InterruptedException {
        Ticker ticker = Machine.ticker();
        long begun = ticker.nanos();
        gateway.drain();
        CountDownLatch never = new CountDownLatch(1);
        while (gateway.underWay() > 0 && ticker.since(begun).compareTo(drainMax) < 0) {
            never.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
        LOG.info("Stopped with {} requests in flight", gateway.underWay());
    }

    /** Shutdown hook. The process exits when this returns, so it waits until the gateway has stopped. */
    private void stopOrderly() {
        stop.countDown();
        try {
            stopped.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
