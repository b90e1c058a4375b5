package meridian.kafka.repair;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Disk;
import meridian.kafka.repair.LogScan.Flaw;
import meridian.server.Json;

/**
 * The folder of one replica. Damaged files stay in it, under names that Kafka ignores, so they are deleted with the
 * topic, and never leave its residency.
 */
record LogFolder(Disk disk, Path path) {
    static final String LOG = ".log";
    static final String INDEX = ".index";
    static final String TIME_INDEX = ".timeindex";
    static final String EPOCHS = "leader-epoch-checkpoint";
    static final String TOPIC_ID = "partition.metadata";

    private static final String DAMAGE = "meridian-damage.json";
    private static final String SET_ASIDE = ".damaged";
    private static final String FIRST = "first-";
    private static final String LATEST = "latest-";
    private static final Pattern OF_SEGMENT = Pattern.compile("(0\\d{19})\\.(log|index|timeindex)");

    Path file(long segment, String suffix) {
        return path.resolve(String.format(Locale.ROOT, "%020d%s", segment, suffix));
    }

    /** Returns the base offsets of the segments, also of those of which only an index is left. */
    NavigableSet<Long> segments() {
        NavigableSet<Long> segments = new TreeSet<>();
        for (Path file : disk.list(path)) {
            Matcher name = OF_SEGMENT.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                long segment = Long.parseLong(name.group(1));
                // Kafka renames the files of a segment one by one before it deletes or replaces them.
                boolean isChanging = !name.group(2).equals("log")
                        && (disk.exists(file(segment, ".log.deleted")) || disk.exists(file(segment, ".log.swap")));
                if (!isChanging) {
                    segments.add(segment);
                }
            }
        }
        return segments;
    }

    /** Returns the first segment whose log file is missing, other than the last one. */
    Optional<Long> missingSegment() {
        NavigableSet<Long> segments = segments();
        segments.pollLast();
        return segments.stream().filter(each -> !disk.exists(file(each, LOG))).findFirst();
    }

    void deleteIndexesWithoutLog() {
        segments().stream().filter(each -> !disk.exists(file(each, LOG))).forEach(this::deleteIndexes);
    }

    private void deleteIndexes(long segment) {
        List.of(INDEX, TIME_INDEX, ".txnindex").forEach(suffix -> disk.delete(file(segment, suffix)));
    }

    /** Kafka records a leader epoch before its first batch. Returns {@link Integer#MAX_VALUE} if there is none. */
    int latestEpoch() {
        return Checkpoint.read(disk, path.resolve(EPOCHS), Checkpoint.OF_EPOCHS).orElse(Map.of()).keySet().stream()
                .mapToInt(Integer::parseInt)
                .max()
                .orElse(Integer.MAX_VALUE);
    }

    /** Returns an empty text if the file is missing. */
    String text(String name) {
        Path file = path.resolve(name);
        return disk.exists(file) ? new String(disk.read(file), StandardCharsets.ISO_8859_1) : "";
    }

    static String topicIdText(String topicId) {
        return "version: 0\ntopic_id: " + topicId;
    }

    void writeTopicId(String topicId) {
        disk.replace(path.resolve(TOPIC_ID), topicIdText(topicId).getBytes(StandardCharsets.ISO_8859_1));
    }

    Optional<Damage> damage() {
        if (!disk.exists(path.resolve(DAMAGE))) {
            return Optional.empty();
        }
        try {
            return Optional.of(Json.decode(disk.read(path.resolve(DAMAGE)), Damage.class));
        } catch (RuntimeException _) {
            // The record itself is damaged.
            return Optional.of(new Damage(Damage.State.FETCHING, Damage.NO_SEGMENT, 0, Integer.MAX_VALUE, 0));
        }
    }

    /** Stores the record of the damage, and deletes the files that were set aside once they are not needed. */
    void save(Damage damage) {
        disk.replace(path.resolve(DAMAGE), Json.encode(damage));
        if (!damage.needsFiles()) {
            setAside("").forEach(disk::delete);
        }
    }

    void forgetDamage() {
        setAside("").forEach(disk::delete);
        disk.delete(path.resolve(DAMAGE));
    }

    private List<Path> setAside(String prefix) {
        return disk.list(path).stream()
                .filter(file -> String.valueOf(file.getFileName()).startsWith(prefix)
                        && file.toString().endsWith(SET_ASIDE))
                .toList();
    }

    /** The files of the first and of the latest damage are kept, so repeated damage cannot fill the disk. */
    private String nextPrefix() {
        setAside(LATEST).forEach(disk::delete);
        return setAside(FIRST).isEmpty() ? FIRST : LATEST;
    }

    private Path aside(String prefix, Path file) {
        return path.resolve(prefix + file.getFileName() + SET_ASIDE);
    }

    /** Sets aside all from the flaw on. It begins at the end, so that the flaw is found again after a crash. */
    void cutAt(Flaw flaw) {
        NavigableSet<Long> affected = segments().tailSet(flaw.segment(), true);
        String prefix = affected.isEmpty() ? "" : nextPrefix();
        for (long segment : affected.descendingSet()) {
            Path log = file(segment, LOG);
            boolean staysInPart = segment == flaw.segment() && disk.exists(log);
            if (staysInPart) {
                try (Disk.Appender copy = disk.create(aside(prefix, log))) {
                    disk.copy(log, copy::write);
                    copy.force();
                }
            }
            deleteIndexes(segment);
            if (!staysInPart && disk.exists(log)) {
                disk.rename(log, aside(prefix, log));
            }
            disk.forceFolder(path);
            if (staysInPart) {
                disk.truncate(log, flaw.position());
            }
        }
    }

    /** Leaves Kafka an empty folder. */
    void setAllAside() {
        String prefix = nextPrefix();
        for (Path file : disk.list(path)) {
            String name = String.valueOf(file.getFileName());
            if (!name.equals(DAMAGE) && !name.endsWith(SET_ASIDE)) {
                disk.rename(file, aside(prefix, file));
            }
        }
        disk.forceFolder(path);
    }
}
