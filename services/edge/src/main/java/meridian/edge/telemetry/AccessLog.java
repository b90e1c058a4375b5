package meridian.edge.telemetry;

import java.io.UncheckedIOException;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.LineLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asynchronous access log, with a line for each completed request and relayed connection. */
public final class AccessLog implements RequestObserver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AccessLog.class);

    private final LineLog<Taken> lines;
    private final Clock clock;

    private AccessLog(LineLog<Taken> lines, Clock clock) {
        this.lines = lines;
        this.clock = clock;
    }

    /** An entry and its timestamp. */
    record Taken(long unixMillis, Entry entry) {}

    /** @throws IllegalArgumentException when the file cannot be written */
    public static AccessLog open(AccessLogConfig config, Disk disk, Clock clock) {
        LineLog.Format<Taken> format = switch (config.format()) {
            case COMBINED -> new CombinedLines();
            case JSON -> new JsonLines();
        };
        LineLog.Bounds bounds = new LineLog.Bounds(config.fileMax(), config.filesKept(), config.waitingMax());
        try {
            return new AccessLog(
                    LineLog.open(
                            config.file(),
                            bounds,
                            disk,
                            format,
                            e -> LOG.error("the access log {} cannot be written", config.file(), e)),
                    clock);
        } catch (UncheckedIOException e) {
            throw new IllegalArgumentException(
                    "access-log: cannot write " + config.file() + " (" + e.getMessage() + "): choose another file", e);
        }
    }

    @Override
    public void ended(Entry entry) {
        if (!(entry instanceof RequestEntry request) || request.loggable()) {
            lines.write(new Taken(clock.unixMillis(), entry));
        }
    }

    @Override
    public void close() {
        lines.close();
    }
}
