package meridian.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Optional;
import meridian.backup.BackupRepository.Backup;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.cluster.Job;
import meridian.command.Failure;
import meridian.command.Json;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.NodeLocality;
import meridian.component.Operations;
import meridian.component.Problem;
import meridian.component.Reloadable;
import meridian.raft.Role;
import meridian.spaces.SpaceBackup;
import meridian.spaces.Spaces;
import meridian.store.KeyValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backup scheduler: makes a backup when the newest one at the destination is too old. Nodes do not coordinate: the
 * leader goes first, and the others find its backup. So each node fills its own folder, but only one fills a shared
 * bucket.
 */
final class BackupSchedule implements Reloadable<BackupConfig> {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration FIRST_POLL = Duration.ofSeconds(15);
    private static final int RETRY_POLLS = 5;
    private static final int FOLLOWER_POLLS = 30;
    static final String LINEAGE = "lineage";

    private final NodeContext node;
    private final Disk disk;
    private final Job job;
    private final long startNanos;

    private volatile BackupConfig config;
    private volatile Instant lastGood = Instant.EPOCH;
    private volatile String error = "";
    private volatile boolean reloaded;
    private int pollsDue;

    private record Details(long lastGoodMillis) {}

    BackupSchedule(BackupConfig config, NodeContext node) {
        this.config = config;
        this.node = node;
        this.disk = node.ports().disk();
        node.operations().handle(Operations.BACK_UP, _ -> Json.object().put("name", backUp().name()));
        node.metrics()
                .observe(() -> this)
                .gauge(
                        "meridian.backup.last.success.timestamp.seconds",
                        "Start time of the newest backup that passed its test restore; 0 if there is none",
                        each -> each.lastGood.getEpochSecond())
                .gauge(
                        "meridian.backup.interval.seconds",
                        "Backup interval; 0 if none are scheduled",
                        each -> each.config.to().isPresent()
                                ? each.config.every().toSeconds()
                                : 0);
        startNanos = node.ports().ticker().nanos();
        job = node.jobs().every("schedule", FIRST_POLL, this::poll);
    }

    @Override
    public void reload(BackupConfig next) {
        if (!next.equals(config)) {
            config = next;
            reloaded = true;
            job.trigger();
        }
    }

    private BackupRepository repository() {
        BackupRepository repository = new BackupRepository(
                config.to()
                        .orElseThrow(() -> new Failure("This node has no backup.to in its configuration."))
                        .open(disk),
                disk);
        repository.claim(lineage());
        return repository;
    }

    /** Generated once and kept in the system state, so that backups contain it. */
    private Bytes lineage() {
        Bytes key = Bytes.utf8(LINEAGE);
        return node.state()
                .transact(txn -> txn.get(key).map(KeyValue::value).orElseGet(() -> {
                    Bytes drawn = Bytes.utf8(
                            Long.toHexString(node.ports().randomness().nextLong()));
                    txn.put(key, drawn);
                    return drawn;
                }));
    }

    private Instant now() {
        return Instant.ofEpochMilli(node.ports().clock().unixMillis());
    }

    private synchronized void poll() {
        if (reloaded) {
            reloaded = false;
            pollsDue = 0;
        } else if (node.ports().ticker().since(startNanos).compareTo(FIRST_POLL) < 0) {
            return;
        }
        job.setInterval(POLL_INTERVAL);
        if (config.to().isEmpty()) {
            return;
        }
        try {
            lastGood = repository().complete().stream()
                    .map(Backup::time)
                    .filter(now().plus(POLL_INTERVAL)::isAfter)
                    .max(Comparator.naturalOrder())
                    .orElse(Instant.EPOCH);
            if (config.every().isZero() || lastGood.plus(config.every()).isAfter(now())) {
                pollsDue = 0;
                error = "";
            } else if (pollsDue++ % RETRY_POLLS == 0
                    && (node.store().group().role() == Role.LEADER || pollsDue > FOLLOWER_POLLS)) {
                backUp();
            }
        } catch (RuntimeException e) {
            error = String.valueOf(e.getMessage());
            LOG.warn("Backup failed; retrying: {}", error);
        }
    }

    private synchronized Backup backUp() {
        BackupRepository repository = repository();
        Path scratch = node.folder().resolve("backup/scratch");
        Instant begin = now();
        try {
            disk.delete(scratch);
            requireCapacity();
            disk.createFolders(scratch);
            disk.hide(scratch);
            node.use(Spaces.class).export(scratch);
            Backup created = repository.add(begin, node.use(NodeLocality.class).id(), scratch, file -> {
                SpaceBackup.load(file, scratch.resolve("test"), disk);
                disk.delete(scratch.resolve("test"));
            });
            LOG.info("backup {} has passed its test restore", created.name());
            lastGood = begin;
            pollsDue = 0;
            error = "";
            repository.prune(created, config.keep());
            return created;
        } finally {
            disk.delete(scratch);
        }
    }

    /** A full disk would stop the node. The export, its test and a local copy each take as much as the spaces. */
    private void requireCapacity() {
        long needed = 3 * node.use(Spaces.class).exportBytes();
        if (node.diskAlarm().reserve().available() < needed) {
            throw new Failure("A backup needs " + (needed >> 20) + " MiB free in " + node.folder()
                    + ", besides node.disk-reserve.");
        }
    }

    @Override
    public Optional<ComponentStatus> status() {
        String last = lastGood.equals(Instant.EPOCH)
                ? "none seen yet"
                : "last good one " + lastGood.truncatedTo(ChronoUnit.SECONDS);
        ComponentStatus status = config.to()
                .map(to -> new ComponentStatus(
                        ComponentStatus.State.READY, to.url() + ": " + last + (error.isEmpty() ? "" : "; " + error)))
                .orElse(new ComponentStatus(ComponentStatus.State.DISABLED, ""))
                .withDetails(new Details(lastGood.toEpochMilli()));
        if (lastGood.equals(Instant.EPOCH)) {
            status = status.with(Problem.advice(
                    "There is no backup", "Set backup.to in the nodes' configuration; that needs no restart."));
        }
        return Optional.of(
                error.isEmpty()
                        ? status
                        : status.with(Problem.warning(
                                "Backups fail on " + node.links().self(), error)));
    }

    @Override
    public void close() {
        job.close();
    }
}
