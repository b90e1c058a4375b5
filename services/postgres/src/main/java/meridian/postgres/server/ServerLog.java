package meridian.postgres.server;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.LineLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A replica's log file. Clients decide what is in it, so it is apart from the node's log. */
public final class ServerLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerLog.class);
    private static final LineLog.Bounds BOUNDS = new LineLog.Bounds(8 << 20, 1, 4096);
    private static final int TAIL_BYTES = 64 << 10;

    private final Path file;
    private final Disk disk;
    private final SlowStatements slow;
    private final LineLog<String> lines;

    public ServerLog(DataDirectory data, Disk disk, SlowStatements slow) {
        this.slow = slow;
        this.file = data.logFile();
        this.disk = disk;
        this.lines = LineLog.open(
                file,
                BOUNDS,
                disk,
                new LineLog.Format<>() {
                    @Override
                    public void append(StringBuilder text, String line) {
                        text.append(line).append('\n');
                    }

                    @Override
                    public void appendLost(StringBuilder text, long missing) {
                        append(text, "(" + missing + " lines were dropped)");
                    }
                },
                error -> LOG.warn("Failed to write {}: {}", file, error.getMessage()));
    }

    void write(String line) {
        lines.write(line);
        slow.accept(line);
    }

    public List<String> tail() {
        long start = Math.max(0, disk.size(file) - TAIL_BYTES);
        return Bytes.wrap(disk.read(file, start, TAIL_BYTES))
                .toUtf8()
                .lines()
                .skip(start > 0 ? 1 : 0)
                .toList();
    }

    @Override
    public void close() {
        lines.close();
    }
}
