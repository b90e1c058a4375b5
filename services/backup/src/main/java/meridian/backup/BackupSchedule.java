package meridian.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import meridian.backup.repository.Backup;
import meridian.backup.repository.Repository;
import meridian.cluster.Job;
import meridian.cluster.Jobs;
import meridian.command.Failure;
import meridian.component.NodeContext;
import meridian.raft.Role;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a backup when the newest complete one at the destination is too old. The leader goes first, and the others find its backup. So
 * each node fills its own folder, but only one fills a shared bucket.
 */
final class BackupSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration FIRST_POLL = Duration.ofSeconds(15);
    private static final int RETRY_POLLS = 5;
    private static final int FOLLOWER_POLLS = 30;

    private static final int LISTING_POLLS = 60;
    private static final Duration VERIFY_POLL_INTERVAL = Duration.ofHours(1);

    private final NodeContext node;
    private final BackupState state;
    private final TaskRunner runner;
    private final Supplier<BackupConfig> config;
    private final Job job;
    private final long startNanos;
    private volatile Instant newest = Instant.EPOCH;
    private volatile String error = "";
    private volatile boolean reloaded;
    private volatile Optional<Backup> damaged = Optional.empty();
    private Optional<Task> lastTask = Optional.empty();
    private int polls;
    private int pollsDue;

    BackupSchedule(NodeContext node, BackupState state, TaskRunner runner, Supplier<BackupConfig> config) {
        this.node = node;
        this.state = state;
        this.runner = runner;
        this.config = config;
        this.startNanos = node.environment().ticker().nanos();
        this.job = node.jobs().every("schedule", FIRST_POLL, this::poll);
        node.jobs().onLeader("verify", verifyDelay(), _ -> verifyIfDue());
    }

    /** Lists the destination again at once. */
    void refresh() {
        reloaded = true;
        job.trigger();
    }

    /** Returns the time of the newest complete backup that the destination had at the last listing. */
    Instant newest() {
        return newest;
    }

    /** Returns the newest complete backup if it is known to be damaged. */
    Optional<Backup> damaged() {
        return damaged;
    }

    /** Returns why the destination cannot be used; empty if it can. */
    String error() {
        return error;
    }

    private void poll() {
        if (reloaded) {
            reloaded = false;
            pollsDue = 0;
            newest = Instant.EPOCH;
            damaged = Optional.empty();
            error = "";
        } else if (node.environment().ticker().since(startNanos).compareTo(FIRST_POLL) < 0) {
            return;
        }
        boolean unused = config.get().to().isEmpty();
        job.setInterval(unused ? Jobs.UNTIL_TRIGGERED : POLL_INTERVAL);
        if (unused
                || node.restore().isPending()
                || state.task.get().filter(state::isActive).isPresent()) {
            return;
        }
        try {
            startIfDue(
                    config.get().every(),
                    Instant.ofEpochMilli(node.environment().clock().unixMillis()));
            error = "";
        } catch (RuntimeException e) {
            error = String.valueOf(e.getMessage());
            LOG.warn("Failed to start a backup; retrying: {}", error);
        }
    }

    private void startIfDue(Duration every, Instant now) {
        Repository repository = runner.repository();
        BooleanSupplier due = () ->
                !every.isZero() && (damaged.isPresent() || !newest.plus(every).isAfter(now));
        Optional<Task> task = state.task.get();
        // A listing includes all packs, so it is not repeated at each poll.
        if (polls++ % LISTING_POLLS == 0
                || newest.equals(Instant.EPOCH)
                || due.getAsBoolean()
                || !task.equals(lastTask)) {
            Optional<Backup> found = repository.all().stream()
                    .filter(each -> each.isComplete() && each.time().isBefore(now.plus(POLL_INTERVAL)))
                    .max(Comparator.comparing(Backup::time));
            newest = found.map(Backup::time).orElse(Instant.EPOCH);
            damaged = found.filter(repository::isKnownToBeDamaged);
            lastTask = task;
        }
        if (!due.getAsBoolean()) {
            pollsDue = 0;
        } else if (pollsDue++ % RETRY_POLLS == 0
                && (node.store().group().role() == Role.LEADER || pollsDue > FOLLOWER_POLLS)) {
            state.begin(Task.Kind.BACKUP, null);
        }
    }

    private Duration verifyDelay() {
        Duration every = config.get().verifyEvery();
        return every.isZero() ? VERIFY_POLL_INTERVAL : Collections.min(List.of(every, VERIFY_POLL_INTERVAL));
    }

    /** Reading marks a damaged file. The schedule then finds the mark, reports it, and starts a backup that replaces the file. */
    private void verifyIfDue() {
        BackupConfig current = config.get();
        long now = node.environment().clock().unixMillis();
        if (current.to().isEmpty()
                || current.verifyEvery().isZero()
                || node.environment().ticker().since(startNanos).compareTo(verifyDelay()) < 0
                || now - state.verifiedMillis.get().orElse(0L)
                        < current.verifyEvery().toMillis()) {
            return;
        }
        Repository repository = runner.repository();
        repository.all().reversed().stream()
                .filter(each -> each.kind() == Backup.Kind.COMPLETE)
                .findFirst()
                .filter(backup -> !repository.isKnownToBeDamaged(backup))
                .ifPresent(backup -> {
                    Meter meter = new Meter(node.environment().ticker(), current::rate, () -> false);
                    try {
                        repository
                                .manifest(backup)
                                .included()
                                .forEach(item -> current.holding(
                                                item,
                                                repository,
                                                node.environment().disk())
                                        .verify(item, meter::read));
                    } catch (Failure e) {
                        refresh();
                        throw e;
                    }
                    node.state().update(txn -> state.verifiedMillis.put(txn, now));
                });
    }
}
