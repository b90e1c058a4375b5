package meridian.testcluster;

import static meridian.testkit.Await.await;
import static meridian.testkit.Await.until;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.component.ComponentStatus;
import meridian.testkit.Damage;
import meridian.testkit.OlderCopy;
import meridian.testkit.SeededRandomness;

/**
 * Damages the files of a replicated resource on a cluster of three nodes, and checks that no acknowledged write is
 * lost. Each trial begins and ends with all nodes running, so several can share a cluster.
 */
public final class DamageTrial {
    private static final int VICTIM = 0;
    private static final int HEALTHY = 1;
    private static final int THIRD = 2;
    private static final List<Integer> ALL = List.of(VICTIM, HEALTHY, THIRD);
    private static final int KEYS_PER_WRITE = 3;

    /** The name of the folder, and of the status, in which a node reports damage. */
    private static final String DAMAGED = "damaged";

    private final Disk disk = Machine.disk();
    private final TestCluster cluster;
    private final Resource resource;
    private final SeededRandomness randomness;
    private final List<String> acknowledged = new ArrayList<>();

    /** A set of keys of which each node has a copy. */
    public interface Resource {
        /** Returns when the key is acknowledged. */
        void write(int node, String key);

        /** Returns the keys that a consistent read finds, or nothing if the node refuses it. */
        Optional<List<String>> read(int node);

        /** Returns whether the node has written all that it writes in the background after a write. */
        default boolean isIdle(int node) {
            return true;
        }
    }

    /** How the nodes stop before the damage. */
    public enum Stop {
        IN_ORDER,
        /** The nodes get the files back that they had while they ran. */
        CRASH
    }

    /** Changes the data folder of a stopped node. */
    public interface Fault {
        /** @param older the node's data folder before the last writes */
        String apply(OlderCopy older, SeededRandomness randomness);

        /** Damages the most recently written file whose path in the data folder matches. */
        static Fault of(Damage damage, String files) {
            return (older, randomness) -> damage.apply(newest(older.folder(), files), randomness);
        }

        /** Takes the last writes from a log, and leaves the records before them whole. */
        static Fault cutBetweenRecords(String files) {
            return (older, _) -> {
                Path file = newest(older.folder(), files);
                older.revert(file);
                return file + " reverted";
            };
        }

        static Fault revertedDisk() {
            return (older, _) -> {
                older.revert();
                return older.folder() + " reverted";
            };
        }
    }

    public DamageTrial(TestCluster cluster, Resource resource, long seed) {
        this.cluster = cluster;
        this.resource = resource;
        this.randomness = new SeededRandomness(seed);
    }

    private static Path newest(Path folder, String files) {
        return Damage.targets(folder, files).stream()
                .max(Comparator.comparing((Path file) ->
                                Machine.disk().find(file).orElseThrow().modified())
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow(() -> new AssertionError("No file in " + folder + " matches " + files));
    }

    /** All nodes have the last writes. The damaged node returns with only one other, and must not overrule it. */
    public void damageOneOfThree(Stop stop, Fault fault) {
        OlderCopy older = prepare(VICTIM);
        write(VICTIM);
        stopAll(stop);
        returnWithThird(fault.apply(older, randomness));
        recover();
    }

    /**
     * Only two nodes have the last writes. The damaged one returns with the node that lacks them, and the two must
     * not serve without these writes.
     */
    public void damageOneOfTwo(Stop stop, Fault fault) {
        OlderCopy older = prepare(VICTIM);
        cluster.stop(THIRD);
        write(VICTIM);
        stopAll(stop);
        returnWithThird(fault.apply(older, randomness));
        recover();
    }

    /** One node is damaged and returns while the others keep running, and nothing is written after that. */
    public void damageWhileOthersRun(Fault fault) {
        OlderCopy older = prepare(VICTIM);
        write(VICTIM);
        cluster.stop(VICTIM);
        fault.apply(older, randomness);
        recover();
    }

    /**
     * Both nodes that have the last writes are damaged. Nothing may be served and nothing discarded: once one of the
     * two files is whole again, all writes are back.
     */
    public void damageMajority(Damage damage, String files) {
        prepare(VICTIM);
        cluster.stop(THIRD);
        write(VICTIM);
        stopAll(Stop.CRASH);
        Path file = newest(cluster.dataFolder(HEALTHY), files);
        byte[] whole = disk.read(file);
        String done = damage.apply(newest(cluster.dataFolder(VICTIM), files), randomness) + ", "
                + damage.apply(file, randomness);
        ALL.forEach(cluster::startInBackground);
        until("both nodes report " + done, () -> {
            requireNoLoss(done);
            return hasReported(VICTIM) && hasReported(HEALTHY);
        });
        requireNoLoss(done);
        cluster.stop();
        disk.replace(file, whole);
        recover();
    }

    /**
     * The disk of one of the two nodes with the last writes is reverted. It returns with the node that lacks them, and
     * neither can know of the loss. The node that has the writes is then started in the background.
     *
     * @return that node
     */
    public int revertOneOfTwo() {
        OlderCopy older = prepare(VICTIM);
        cluster.stop(THIRD);
        write(VICTIM);
        stopAll(Stop.CRASH);
        older.revert();
        cluster.startInBackground(VICTIM);
        cluster.startInBackground(THIRD);
        await("a read without the last writes", () -> read(THIRD), Optional::isPresent);
        cluster.startInBackground(HEALTHY);
        return HEALTHY;
    }

    /** Returns what the node's status says about damage. */
    public Optional<ComponentStatus> status(int node) {
        return Optional.ofNullable(cluster.node(node).report().statuses().get(DAMAGED));
    }

    private OlderCopy prepare(int node) {
        write(node);
        return copy(node, "older");
    }

    private OlderCopy copy(int node, String name) {
        until("node " + node + " is idle", () -> resource.isIdle(node));
        return OlderCopy.take(cluster.dataFolder(node), cluster.home().resolve(name));
    }

    private void write(int node) {
        for (int i = 0; i < KEYS_PER_WRITE; i++) {
            String key = "key-" + acknowledged.size();
            resource.write(node, key);
            acknowledged.add(key);
        }
        cluster.runningNodes().forEach(this::awaitAllKeys);
    }

    private void stopAll(Stop stop) {
        List<OlderCopy> crashed = new ArrayList<>();
        if (stop == Stop.CRASH) {
            cluster.runningNodes().forEach(node -> crashed.add(copy(node, "crashed-" + node)));
        }
        cluster.stop();
        crashed.forEach(OlderCopy::revert);
        ALL.forEach(node -> disk.delete(cluster.dataFolder(node).resolve(DAMAGED)));
    }

    private void returnWithThird(String done) {
        cluster.startInBackground(VICTIM);
        cluster.startInBackground(THIRD);
        until("a read, or a report of " + done, () -> requireNoLoss(done) || hasReported(VICTIM));
        requireNoLoss(done);
    }

    /** Returns whether a node has served a read. */
    private boolean requireNoLoss(String done) {
        cluster.requireNoFailedStart();
        Optional<List<String>> found = read(THIRD);
        if (found.isPresent() && !found.get().containsAll(acknowledged)) {
            throw new AssertionError("Of " + acknowledged + ", only " + found.get() + " are left after " + done);
        }
        return found.isPresent();
    }

    private Optional<List<String>> read(int node) {
        return cluster.runningNodes().contains(node) ? resource.read(node) : Optional.empty();
    }

    private boolean hasReported(int node) {
        return !disk.list(cluster.dataFolder(node).resolve(DAMAGED)).isEmpty();
    }

    /** The damaged node must count again: it forms a majority with the third node. */
    private void recover() {
        cluster.start();
        ALL.forEach(this::awaitAllKeys);
        await(
                "the end of the repair",
                () -> status(VICTIM),
                status -> status.isEmpty() || status.get().state().isSettled());
        cluster.stop(HEALTHY);
        write(VICTIM);
        cluster.start();
    }

    private void awaitAllKeys(int node) {
        List<String> found = await("a read on node " + node, () -> resource.read(node), Optional::isPresent)
                .orElseThrow();
        if (!found.containsAll(acknowledged)) {
            throw new AssertionError("Of " + acknowledged + ", node " + node + " has only " + found);
        }
    }
}
