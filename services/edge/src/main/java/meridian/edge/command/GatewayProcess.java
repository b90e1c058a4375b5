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
import meridian.server.trace.Tracer;
import meridian.server.trace.TracingConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A gateway's life as a process of its own, without a node: it serves until somebody says stop, and ends in order. */
final class GatewayProcess {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayProcess.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Path file;
    private final Duration drainMax;
    private final Screen screen;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);

    /**
     * @param drainMax how long requests under way may take once it is to stop
     * @param screen where to say why it did not start
     */
    GatewayProcess(Path file, Duration drainMax, Screen screen) {
        this.file = file;
        this.drainMax = drainMax;
        this.screen = screen;
    }

    /** Returns when it has stopped, with what the process is to tell the shell. */
    int run() {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(this::stopOrderly));
        GatewayContext context = GatewayContext.alone().traced(TracingConfig.of(System.getenv()));
        try (Metrics _ = context.metrics().withProcess();
                GatewayFile followed = GatewayFile.follow(file, context)) {
            LOG.info("the gateway serves what {} says", file);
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
        LOG.info("stopped with {} requests under way", gateway.underWay());
    }

    /** On a signal. The process ends when this returns, so it returns only when the gateway has stopped. */
    private void stopOrderly() {
        stop.countDown();
        try {
            stopped.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
