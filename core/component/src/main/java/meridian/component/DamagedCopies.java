package meridian.component;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.SpareCopy;
import meridian.base.Ticker;
import meridian.server.Json;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports this node's damaged copies of replicated resources, and keeps their files while they are rebuilt. The owner
 * of a resource calls {@link #found}, then {@link #setAside} once it knows that healthy nodes have all the data, and
 * finally {@link #repaired}. Components get it from {@code node.services()}.
 *
 * <p>Each resource has a note in the folder {@value #NAME}, so that a restart does not end the report. Only the last
 * damaged copy of a resource is kept, until an hour after its repair.
 */
public final class DamagedCopies implements RunningComponent {
    /** The name of its status, and of its folder in the data folder. */
    public static final String NAME = "damaged";

    /** This advice is shown to the operator while a damaged copy waits for healthy ones. */
    public static final String WAITING = "Its files are kept, and it is rebuilt as soon as a majority of the copies"
            + " serves without it. Start the other nodes. If there is no such majority, restore a backup, or see"
            + " \"Data corruption\" in the reference of failures.";

    private static final Logger LOG = LoggerFactory.getLogger(DamagedCopies.class);
    private static final Duration KEPT = Duration.ofHours(1);
    private static final String NOTE = ".txt";
    private static final String REPAIRED_LINE = "It was repaired.\n";

    private final NodeId self;
    private final Disk disk;
    private final Ticker ticker;
    private final Path folder;
    private final Map<String, Copy> copies = new ConcurrentSkipListMap<>();

    private enum Phase {
        WITHHELD,
        REBUILDING,
        REPAIRED
    }

    private record Copy(Phase phase, String reason, String advice, long sinceNanos) {}

    public DamagedCopies(NodeId self, Path dataFolder, Disk disk, Ticker ticker) {
        this.self = self;
        this.disk = disk;
        this.ticker = ticker;
        this.folder = dataFolder.resolve(NAME);
        for (Path note : disk.list(folder)) {
            String[] resourceAndReason = Bytes.wrap(disk.read(note)).toUtf8().split("\n", 2);
            if (resourceAndReason.length == 2 && note.equals(noteOf(resourceAndReason[0]))) {
                Phase phase = resourceAndReason[1].endsWith(REPAIRED_LINE) ? Phase.REPAIRED : Phase.REBUILDING;
                String reason = resourceAndReason[1].replace(REPAIRED_LINE, "").strip();
                copies.put(resourceAndReason[0], new Copy(phase, reason, "", ticker.nanos()));
            }
        }
    }

    private Path filesOf(String resource) {
        return folder.resolve(resource.replaceAll("[^A-Za-z0-9]+", "-"));
    }

    private Path noteOf(String resource) {
        return Path.of(filesOf(resource) + NOTE);
    }

    /**
     * Reports that this node does not serve its copy. Repeating a report has no effect.
     *
     * @param resource is shown without a login, such as {@code space default}
     * @param advice whole sentences
     */
    public synchronized void found(String resource, String reason, String advice) {
        Copy before = copies.put(resource, new Copy(Phase.WITHHELD, reason, advice, ticker.nanos()));
        if (before != null && before.phase == Phase.WITHHELD) {
            return;
        }
        LOG.error("{} does not serve its copy of {}: {}. {}", self, resource, reason, advice);
        writeNote(resource, reason + "\n");
    }

    private void writeNote(String resource, String text) {
        try {
            disk.createPrivateFolder(folder);
            disk.replace(noteOf(resource), Bytes.utf8(resource + "\n" + text).array());
        } catch (UncheckedIOException e) {
            LOG.warn("Failed to write {}: {}", noteOf(resource), e.getMessage());
        }
    }

    /**
     * Durably moves files and folders out of the way, in this order. After a crash it can be repeated.
     *
     * @param paths empty if the resource replaces its files itself
     */
    public synchronized void setAside(String resource, List<Path> paths) {
        LOG.warn("Healthy nodes have all data of {}: rebuilding the copy on {} from them", resource, self);
        for (Path path : paths) {
            if (disk.exists(path)
                    && !(disk.find(path).orElseThrow().isFolder()
                            && disk.walk(path).isEmpty())) {
                Path target = filesOf(resource).resolve(Objects.requireNonNull(path.getFileName()));
                disk.createPrivateFolder(filesOf(resource));
                disk.delete(target);
                disk.rename(path, target);
                disk.forceFolder(filesOf(resource));
                disk.forceFolder(Objects.requireNonNull(path.toAbsolutePath().getParent()));
            }
        }
        enter(resource, Phase.REBUILDING);
    }

    /** Returns whether damage was found, and its repair has not been reported yet. */
    public boolean awaitsRepair(String resource) {
        Copy copy = copies.get(resource);
        return copy != null && copy.phase != Phase.REPAIRED;
    }

    /** Notes that this node has a complete copy. It has no effect unless the copy was damaged. */
    public void repaired(String resource) {
        Copy copy = copies.get(resource);
        if (copy != null && copy.phase != Phase.REPAIRED) {
            writeNote(resource, copy.reason + "\n" + REPAIRED_LINE);
            LOG.info("The copy of {} on {} is complete again", resource, self);
            enter(resource, Phase.REPAIRED);
        }
    }

    /** Reports a file that was restored from its {@link SpareCopy}. */
    public void restored(String file) {
        LOG.warn("{} on {} was damaged, and has been restored from its spare copy", file, self);
        copies.put(file, new Copy(Phase.REPAIRED, "it differed from its spare copy", "", ticker.nanos()));
    }

    private void enter(String resource, Phase phase) {
        copies.computeIfPresent(resource, (_, copy) -> new Copy(phase, copy.reason, "", ticker.nanos()));
    }

    /** Deletes what is kept of a resource, and ends its report. */
    public synchronized void forget(String resource) {
        if (copies.remove(resource) != null) {
            disk.delete(filesOf(resource));
            disk.delete(noteOf(resource));
        }
    }

    /** Forgets the copies that were repaired more than an hour ago. */
    public synchronized void expire() {
        copies.forEach((resource, copy) -> {
            if (copy.phase == Phase.REPAIRED && ticker.since(copy.sinceNanos).compareTo(KEPT) > 0) {
                forget(resource);
            }
        });
    }

    @Override
    public Optional<ComponentStatus> status() {
        List<String> summaries = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        boolean repaired = true;
        for (Map.Entry<String, Copy> each : copies.entrySet()) {
            Phase phase = each.getValue().phase;
            summaries.add(each.getKey()
                    + switch (phase) {
                        case WITHHELD -> " is not served";
                        case REBUILDING -> " is being rebuilt";
                        case REPAIRED -> " was rebuilt";
                    });
            problems.add(problem(each.getKey(), each.getValue()));
            repaired &= phase == Phase.REPAIRED;
        }
        if (problems.isEmpty()) {
            return Optional.empty();
        }
        // It is never FAILED, which would take the node's other resources out of their load balancers too.
        ComponentStatus.State state = repaired ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED;
        return Optional.of(new ComponentStatus(state, String.join(", ", summaries), problems, Json.object()));
    }

    private Problem problem(String resource, Copy copy) {
        if (copy.phase == Phase.WITHHELD) {
            return Problem.critical(
                    self + " does not serve its copy of " + resource, "Cause: " + copy.reason + ". " + copy.advice);
        }
        return Problem.warning(
                "The copy of " + resource + " on " + self + " was damaged",
                "Cause: " + copy.reason + ". It is rebuilt from intact copies. Check the machine's disk.");
    }

    @Override
    public void close() {}
}
