package meridian.backup;

import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import meridian.backup.repository.Manifest;
import meridian.backup.repository.Repository;
import meridian.cluster.Residency;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.BackupSource;
import meridian.component.NodeContext;
import meridian.raft.Failures;
import meridian.server.Refusal;
import meridian.spaces.SpaceBackup;
import meridian.spaces.SpaceKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Restores items into the running cluster. */
record RestoreRun(NodeContext node, BackupState state, Task task, Meter meter) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRun.class);
    private static final int FIRST_ITEM_RETRIES = 5;
    private static final Duration RETRY_DELAY = Duration.ofSeconds(3);

    private BackupSource source(String kind) {
        return source(node, kind);
    }

    static BackupSource source(NodeContext node, String kind) {
        return node.report().backupSources().stream()
                .filter(each -> each.kind().equals(kind))
                .findFirst()
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "The configuration of " + node.links().self() + " does not enable the component for a " + kind
                                + "."));
    }

    /**
     * Restores all items but the spaces, and waits for the nodes to fetch their shards. An item that fails does not hold up the others.
     */
    void restoreCluster(BackupConfig config, ShardRestore shards) throws InterruptedException {
        RestoreSource from = RestoreSource.JSON.decode().apply(node.restore().description());
        Repository repository = from.open(config.to(), node.environment().disk());
        List<Manifest.Item> missing = repository.manifest(repository.find(from.backup())).included().stream()
                .filter(item -> (!item.kind().equals(SpaceBackup.KIND) || item.elsewhere() != null)
                        && state.restored(item).get().isEmpty())
                .toList();
        meter.expect(missing.stream().mapToLong(Manifest.Item::bytes).sum());
        Map<String, String> errors = new TreeMap<>();
        List<String> failed = new ArrayList<>();
        for (Manifest.Item item : missing) {
            try {
                restoreInOrder(
                        config.holding(item, repository, node.environment().disk()), item);
                state.fenced(task, txn -> state.restored(item).put(txn, true));
            } catch (ExecutionException | RuntimeException e) {
                meter.requireWanted();
                LOG.debug("Failed to restore {}", item.title(), e);
                failed.add(item.title());
                errors.putIfAbsent(item.kind(), "Failed to restore " + item.title() + ": " + Failures.message(e));
            }
        }
        if (!failed.isEmpty() || state.unrestored.get().isPresent()) {
            state.fenced(task, txn -> state.unrestored.put(txn, failed.toArray(String[]::new)));
        }
        Refusal.unless(errors.isEmpty(), REFUSED, String.join(" ", errors.values()));
        shards.awaitAll(meter);
    }

    /** An item that is restored after those that depend on it may be useless, so it is retried at once. */
    private void restoreInOrder(Repository repository, Manifest.Item item)
            throws InterruptedException, ExecutionException {
        for (int retries = source(item.kind()).isCopiedFirst() ? FIRST_ITEM_RETRIES : 0; retries > 0; retries--) {
            try {
                restore(repository, item, item.name());
                return;
            } catch (ExecutionException | RuntimeException e) {
                meter.requireWanted();
                LOG.debug("Failed to restore {}", item.title(), e);
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
        restore(repository, item, item.name());
    }

    void restoreItem(BackupConfig config, Repository main) throws InterruptedException, ExecutionException {
        BackupApi.RestoreItem wanted = Objects.requireNonNull(task.item());
        Manifest.Item item = main.manifest(main.find(wanted.backup())).item(wanted.kind(), wanted.name());
        Repository repository = config.holding(item, main, node.environment().disk());
        Residency residency = residencyOf(item);
        // The shards of a space are unpacked on this node's disk.
        Refusal.unless(
                !item.kind().equals(SpaceBackup.KIND)
                        || residency.allows(node.cluster().self()),
                REFUSED,
                "It must stay in " + residency.describe() + ": use a node there.");
        meter.expect(2 * item.bytes());
        meter.begin("verifying " + item.title());
        repository.verify(item, meter::skipped);
        // After a restart of the node, what exists under the name is this task's own work.
        if (!state.creating.get().equals(Optional.of(task.id()))) {
            Refusal.unless(
                    !source(item.kind()).exists(wanted.as()),
                    REFUSED,
                    "There is already a " + item.kind() + " " + wanted.as() + ", and a restore overwrites nothing.");
            state.fenced(task, txn -> state.creating.put(txn, task.id()));
        }
        if (residency.restricts()) {
            List<ResourceId> parts =
                    item.kind().equals(SpaceBackup.KIND) ? SpaceKind.KIND.residencyParts(wanted.as()) : List.of();
            node.residencies().set(source(item.kind()).resourceOf(wanted.as()), residency, parts, false);
        }
        restore(repository, item, wanted.as());
    }

    /** A copy gets the residency that its original has now, or else the one that it had in the backup. */
    private Residency residencyOf(Manifest.Item item) {
        return node.residencies()
                .table()
                .find(source(item.kind()).resourceOf(item.name()))
                .map(ResidencyTable.Entry::residency)
                .or(() -> Optional.ofNullable(item.elsewhere()).map(Manifest.Elsewhere::residency))
                .orElse(Residency.ANYWHERE);
    }

    private void restore(Repository repository, Manifest.Item item, String name)
            throws InterruptedException, ExecutionException {
        meter.begin(item.title());
        source(item.kind()).restore(name, repository.records(item, bytes -> {
            meter.skipped(bytes);
            Refusal.unless(!node.diskAlarm().wasRefusing(), REFUSED, "A disk is full, except for node.disk-reserve.");
        }));
        LOG.info("Restored {} {}", item.kind(), name);
    }
}
