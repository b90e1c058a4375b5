package meridian.run.local;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.LineLog;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.component.Telemetry;
import meridian.run.GroupName;
import meridian.run.Logs;
import meridian.run.Origin;
import meridian.run.ProcessTemplate;
import meridian.run.ReleaseProcess;
import meridian.server.ApplicationText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output of this node's instances, in a folder for each target. */
final class InstanceLogs implements Logs, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceLogs.class);
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter();
    private static final String FILE = "output.log";
    private static final int QUEUED_LINES_MAX = 20_000;
    private static final int LAST_LINES = 40;
    private static final int CRASH_LINES = 500;
    private static final int TAIL_BYTES = 256 << 10;
    private static final int RESPONSE_CHARACTERS_MAX = 4 << 20;

    /** A search may hold a whole log in memory. */
    private static final int SEARCHES_MAX = 2;

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final NodeContext node;
    private final Function<String, Optional<String>> applicationOfTarget;
    private final Disk disk;
    private final Path folder;
    private final LineLog.Bounds bounds;
    private final Rpc<Query, String[]> tails;
    private final Map<String, LineLog<String>> open = new HashMap<>();
    private final Map<String, Long> dropped = new HashMap<>();
    private final Semaphore reads = new Semaphore(SEARCHES_MAX, true);
    private final Semaphore searches = new Semaphore(SEARCHES_MAX, true);
    private boolean closed;

    /**
     * @param target a {@link GroupName}
     * @param instance empty for all
     * @param sinceMillis 0 for the newest lines of any age
     */
    record Query(String target, String instance, long sinceMillis, int linesMax) {}

    InstanceLogs(NodeContext node, long fileBytes, Function<String, Optional<String>> applicationOfTarget) {
        this.node = node;
        this.applicationOfTarget = applicationOfTarget;
        this.disk = node.environment().disk();
        this.folder = node.folder().resolve("autoscale");
        this.bounds = new LineLog.Bounds(fileBytes, 1, QUEUED_LINES_MAX);
        this.tails = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("autoscale-log-lines", Query.class, String[].class),
                        query -> limited(searches, () -> search(query)));
    }

    boolean exist() {
        return disk.exists(folder);
    }

    /** Keeps a line of output, and passes that of an application on to its telemetry. */
    void write(String target, String instance, ProcessTemplate template, String line) {
        append(target, instance, line);
        node.services()
                .find(Telemetry.class)
                .ifPresent(telemetry -> sourceOf(target, instance, template)
                        .ifPresent(source -> telemetry.output(source, line.stripTrailing())));
    }

    void noteStop(String target, String instance, ProcessTemplate template) {
        node.services()
                .find(Telemetry.class)
                .ifPresent(telemetry -> sourceOf(target, instance, template).ifPresent(telemetry::stopped));
    }

    /** Returns nothing for a process that is not of an application. */
    static Optional<Telemetry.Source> sourceOf(String target, String instance, ProcessTemplate template) {
        if (!(template instanceof ReleaseProcess process)) {
            return Optional.empty();
        }
        Origin origin = process.origin();
        return Optional.of(new Telemetry.Source(
                origin.application(), GroupName.parse(target).name(), instance, origin.release()));
    }

    /** Drops the line if the disk is nearly full: the instance must not block. */
    private synchronized void append(String target, String instance, String line) {
        if (closed) {
            return;
        }
        if (node.diskAlarm().wasNearReserve()) {
            dropped.merge(target, 1L, Long::sum);
            return;
        }
        try {
            LineLog<String> log = open.computeIfAbsent(target, this::open);
            String prefix = now() + " " + instance + " ";
            Long missing = dropped.remove(target);
            if (missing != null) {
                log.write(prefix + "-- " + missing + " lines were dropped, because the disk was nearly full");
            }
            log.write(prefix + line.stripTrailing().replace("\t", "    "));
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

    /** Returns the id of the resource whose residency applies to the output of a target. */
    private ResourceId ownerOf(GroupName group) {
        Optional<String> application = group.application() == null
                ? applicationOfTarget.apply(group.name())
                : Optional.of(group.application());
        return application.map(ResourceType.APPLICATION::id).orElse(ResidencyTable.WHOLE_CLUSTER);
    }

    @Override
    public List<String> read(GroupName group, String process, long sinceMillis, int linesMax) {
        node.residencies().requireServable(ownerOf(group));
        return collect(new Query(group.toString(), process, sinceMillis, linesMax));
    }

    @Override
    public String showLastOutput(GroupName group, String instance) {
        String lines = collect(new Query(group.toString(), instance, 0, LAST_LINES)).stream()
                .map(line -> "\n  " + textOf(line).stripLeading())
                .collect(Collectors.joining());
        String shown = node.residencies().show(ownerOf(group), ApplicationText.of(lines));
        return shown.isEmpty()
                ? ""
                : "\nThe last output of " + instance + ":" + (shown.startsWith("\n") ? "" : " ") + shown;
    }

    @Override
    public String showLastLine(GroupName group, String instance) {
        // A query for one instance would read the whole log, and statuses are polled.
        ApplicationText last = ApplicationText.EMPTY;
        for (String line : collect(new Query(group.toString(), "", 0, CRASH_LINES))) {
            String text = textOf(line);
            // The node's own lines begin with two hyphens, and those of a stack trace are indented.
            if (line.contains(" " + instance + " ") && !text.matches("(?s)(-- | {4}).*|")) {
                last = ApplicationText.of(text);
            }
        }
        return node.residencies().show(ownerOf(group), last);
    }

    /** Removes the time and the instance from a line. */
    private static String textOf(String line) {
        String[] parts = line.split(" ", 3);
        return parts.length < 3 ? "" : parts[2];
    }

    private List<String> collect(Query query) {
        return limited(
                reads,
                () -> newest(
                        tails.callAll(query, TIMEOUT).join().values().stream().flatMap(Stream::of), query.linesMax));
    }

    private static <T> T limited(Semaphore permits, Supplier<T> work) {
        permits.acquireUninterruptibly();
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }

    private static List<String> newest(Stream<String> lines, int max) {
        List<String> sorted = lines.sorted(Comparator.comparing(line -> line.split(" ", 2)[0]))
                .toList();
        int first = sorted.size();
        for (long size = 0; first > 0 && sorted.size() - first < max && size < RESPONSE_CHARACTERS_MAX; first--) {
            size += sorted.get(first - 1).length();
        }
        List<String> kept = new ArrayList<>(sorted.subList(first, sorted.size()));
        if (first > 0 && kept.size() < max) {
            kept.addFirst(gapBefore(kept.getFirst()));
        }
        return kept;
    }

    private static String gapBefore(String line) {
        String[] parts = line.split(" ", 3);
        return parts[0] + " " + parts[1] + " -- earlier lines are left out: there are too many";
    }

    private String[] search(Query query) {
        GroupName wanted = GroupName.parse(query.target);
        Stream<String> lines = targets().stream()
                .filter(target -> wanted.includes(GroupName.parse(target)))
                .flatMap(target -> newest(search(target, query), query.linesMax).stream());
        return newest(lines, query.linesMax).toArray(String[]::new);
    }

    /** The whole log is read for a time before its tail, and for an instance, which may have ended long ago. */
    private Stream<String> search(String target, Query query) {
        String since = TIME.format(Instant.ofEpochMilli(query.sinceMillis));
        String text = tail(target, TAIL_BYTES);
        if (query.sinceMillis == 0 ? !query.instance.isEmpty() : text.compareTo(since) > 0) {
            text = tail(target, 2 * bounds.fileMax());
        }
        List<String> all = List.of(text.split("\n", -1));
        boolean hasGap = query.sinceMillis > 0
                && text.compareTo(since) > 0
                && disk.exists(folder.resolve(target).resolve(FILE + ".1"));
        return Stream.concat(
                all.stream().limit(hasGap ? 1 : 0).map(InstanceLogs::gapBefore),
                all.stream()
                        .filter(line -> line.compareTo(since) > 0
                                && (query.instance.isEmpty()
                                        || line.startsWith(" " + query.instance + " ", since.length()))));
    }

    /** It excludes a deletion, during which the folders cannot be listed. */
    private synchronized List<String> targets() {
        return disk.walk(folder).stream()
                .map(file -> folder.relativize(file).getName(0).toString())
                .distinct()
                .toList();
    }

    private String tail(String target, long bytes) {
        StringBuilder text = new StringBuilder();
        long left = bytes;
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
        // The first line may be cut off, and the last one may not be complete yet.
        int start = left < 0 ? text.indexOf("\n") + 1 : 0;
        return text.substring(start, Math.max(start, text.lastIndexOf("\n")));
    }

    @Override
    public synchronized void delete(Predicate<GroupName> unused) {
        dropped.keySet().removeIf(target -> unused.test(GroupName.parse(target)));
        for (String target : targets()) {
            if (unused.test(GroupName.parse(target))) {
                Optional.ofNullable(open.remove(target)).ifPresent(LineLog::close);
                disk.delete(folder.resolve(target));
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        open.values().forEach(LineLog::close);
    }
}
