package meridian.flow;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import meridian.base.Poll;
import meridian.base.Ticker;
import meridian.cluster.Job;
import meridian.cluster.ResourceId;
import meridian.cluster.ResourceType;
import meridian.component.BackupSource;
import meridian.raft.Failures;
import meridian.server.Refusal;

/**
 * Backs up the state of pipelines, so that a restored one continues without lost or repeated results.
 *
 * <ol>
 * <li>Checkpoints are suspended, and each pipeline's newest one is copied, until all copies are current at the same time. Sinks commit
 * only after a checkpoint is saved. So no copied checkpoint has read what another pipeline wrote after its own copied checkpoint.
 * <li>Checkpoints go on, and the backup waits until the output of the copied ones is committed.
 * <li>The other components are copied. The sources then have all that the checkpoints have read, and the sinks have all that they have
 * written. The sinks also have later output, which {@link PipelineRestore} recognizes by its {@link WriteStamp}.
 * </ol>
 *
 * <p>A pipeline that cannot be copied is listed with the reason, and the status warns of it. One user's failing pipeline must not make every backup partial.
 */
record PipelineSource(Resources resources) implements BackupSource {
    /** The suspension is renewed during the copy, so it ends soon after a failure of this node. */
    private static final Duration SUSPENSION = Duration.ofSeconds(30);

    /** No copy begins after this time, since the results of all pipelines are delayed meanwhile. */
    private static final Duration COPY_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration COMMIT_TIMEOUT = Duration.ofMinutes(2);
    private static final int COPIES_MAX = 20;

    @Override
    public String kind() {
        return "pipeline";
    }

    @Override
    public ResourceId resourceOf(String item) {
        return ResourceType.PIPELINE.id(item);
    }

    @Override
    public boolean isCopiedFirst() {
        return true;
    }

    @Override
    public void backUp(Items items) {
        resources.node().state().catchUp();
        List<CheckpointCopy> copies = new ArrayList<>();
        for (FlowState.Deployed each : resources.state().all()) {
            if (each.deployment().goal() == Deployment.Goal.PACKAGED) {
                items.exclude(each.name(), "its state, because the Flink cluster stores its checkpoints");
            } else if (each.deployment().goal() != Deployment.Goal.STOPPED) {
                RestoreAdvice.obstacle(each.pipeline())
                        .ifPresentOrElse(
                                reason -> items.exclude(each.name(), "its state, because " + reason),
                                () -> copies.add(new CheckpointCopy(resources, each)));
            }
        }
        if (copies.isEmpty()) {
            return;
        }
        suspendCheckpoints(SUSPENSION);
        try (Job _ = resources
                .node()
                .jobs()
                .every("suspend-checkpoints", SUSPENSION.dividedBy(3), () -> suspendCheckpoints(SUSPENSION))) {
            copyUntilCurrent(copies, items);
        } finally {
            suspendCheckpoints(Duration.ZERO);
        }
        Poll.until(COMMIT_TIMEOUT, () -> {
            copies.removeIf(CheckpointCopy::finishIfCommitted);
            return copies.isEmpty();
        });
        copies.forEach(copy -> items.fail(copy.name(), "its state. " + copy.awaited()));
    }

    /** A checkpoint that was under way at the suspension still completes, and replaces the one that is being copied. */
    private void copyUntilCurrent(List<CheckpointCopy> copies, Items items) {
        Ticker ticker = resources.node().environment().ticker();
        long start = ticker.nanos();
        List<CheckpointCopy> outdated = List.copyOf(copies);
        for (int round = 1; !outdated.isEmpty(); round++) {
            for (CheckpointCopy copy : outdated) {
                try {
                    Refusal.unless(round <= COPIES_MAX, REFUSED, "Its checkpoint keeps changing.");
                    Refusal.unless(
                            ticker.since(start).compareTo(COPY_TIMEOUT) < 0,
                            REFUSED,
                            "Copying the checkpoints took too long; see backup.rate.");
                    copy.write(items);
                } catch (Refusal e) {
                    copies.remove(copy);
                    items.fail(copy.name(), "its state. " + Failures.message(e));
                }
            }
            resources.node().state().catchUp();
            outdated = copies.stream().filter(copy -> !copy.isCurrent()).toList();
        }
    }

    private void suspendCheckpoints(Duration duration) {
        long until = resources.node().environment().clock().unixMillis() + duration.toMillis();
        resources
                .state()
                .update(txn -> resources.state().checkpointsSuspendedUntil().put(txn, until));
    }

    @Override
    public boolean exists(String name) {
        throw new Refusal(
                INVALID,
                "The state of a pipeline is restored only with the whole cluster, since its sources and sinks must match it.");
    }

    @Override
    public void restore(String name, Iterator<byte[]> records) {
        new PipelineRestore(resources).restore(name, records);
    }
}
