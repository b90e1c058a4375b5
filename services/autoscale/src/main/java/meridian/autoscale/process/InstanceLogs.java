package meridian.autoscale.process;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.LineLog;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output of this node's instances, in a folder for each target. */
public final class InstanceLogs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceLogs.class);
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();
    private static final String FILE = "output.log";
    private static final int QUEUED_LINES_MAX = 2_000;
    private static final int TAIL_BYTES = 256 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeContext node;
    private final Disk disk;
    private final Path folder;
    private final LineLog.Bounds bounds;
    private final Rpc<String, String> tails;
    private final Map<String, LineLog<String>> open = new HashMap<>();
    private boolean closed;

    InstanceLogs(NodeContext node, long fileBytes) {
        this.node = node;
        this.disk = node.environment().disk();
        this.folder = node.folder().resolve("autoscale");
        this.bounds = new LineLog.Bounds(fileBytes, 1, QUEUED_LINES_MAX);
        this.tails = node.cluster().rpc(Rpc.Spec.bulk("autoscale-logs", String.class, String.class), this::tail);
    }

    boolean exist() {
        return disk.exists(folder);
    }

    /** Drops the line if the disk is full: the instance must not block. */
    synchronized void write(String target, String instance, String line) {
        if (closed || node.diskAlarm().wasAtReserve()) {
            return;
        }
        try {
            open.computeIfAbsent(target, this::open)
                    .write(now() + " " + instance + " " + line.stripTrailing().replace("\t", "    "));
        } catch (UncheckedIOException e) {
            LOG.debug("Failed to open the log of {}", target, e);
        }
    }

    private String now() {
        return TIME.format(Instant.ofEpochMilli(node.environment().clock().unixMillis()));
    }

    private LineLog<String> open(String target) {
        disk.createFolders(folder.resolve(target));
        LineLog.Format<String> format = new LineLog.Format<>() {
            @Override
            public void append(StringBuilder lines, String line) {
                lines.append(line).append('\n');
            }

            @Override
            public void appendLost(StringBuilder lines, long missing) {
                append(lines, now() + " " + target + " -- " + missing + " lines were dropped");
            }
        };
        return LineLog.open(
                folder.resolve(target).resolve(FILE),
                bounds,
                disk,
                format,
                e -> LOG.warn("Failed to write the log of {}: {}", target, e.getMessage()));
    }

    /** The newest lines of all nodes, by time. */
    public List<String> read(String target, int linesMax) {
        List<String> lines = tails.callAll(target, TIMEOUT).join().values().stream()
                .flatMap(text -> Stream.of(text.split("\n", -1)))
                .filter(line -> !line.isEmpty())
                .sorted(Comparator.comparing(line -> line.split(" ", 2)[0]))
                .toList();
        return lines.subList(lines.size() - Math.clamp(linesMax, 0, lines.size()), lines.size());
    }

    private String tail(String target) {
        StringBuilder text = new StringBuilder();
        long left = TAIL_BYTES;
        for (String name : List.of(FILE, FILE + ".1")) {
            Path file = folder.resolve(target).resolve(name);
            if (left > 0 && disk.exists(file)) {
                long size = disk.size(file);
                text.insert(
                        0,
                        Bytes.wrap(disk.read(file, Math.max(0, size - left), (int) Math.min(size, left)))
                                .toUtf8());
                left -= size;
            }
        }
        return text.substring(left < 0 ? text.indexOf("\n") + 1 : 0);
    }

    /** Deletes the logs of all other targets. */
    synchronized void retain(Set<String> targets) {
        for (Path each : disk.list(folder)) {
            String target = each.getFileName().toString();
            if (!targets.contains(target)) {
                Optional.ofNullable(open.remove(target)).ifPresent(LineLog::close);
                disk.delete(each);
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.values().forEach(LineLog::close);
    }
}
