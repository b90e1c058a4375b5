package meridian.chaos;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import meridian.base.Machine;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.Mechanism;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;

/**
 * A run with its own cluster and folder, determined by one seed as far as real processes allow. The folder is removed
 * on success; on failure it is kept, and named in the error.
 *
 * @param settings extra node configuration
 * @param used the mechanisms that the faults need
 * @param replay the command that replays it
 * @param old the version that the nodes run until a fault upgrades them
 */
record Experiment(
        String name,
        long seed,
        int nodes,
        String settings,
        Set<Mechanism> used,
        String replay,
        Profile profile,
        Optional<Product> old) {
    private static final Path RUNS = Path.of("testing", "chaos", "target", "runs");
    private static final int NODES = 3;

    Experiment(String name, long seed, int nodes, String settings, Set<Mechanism> used, String replay) {
        this(name, seed, nodes, settings, used, replay, Profile.USUAL, Optional.empty());
    }

    /** The requested seed, or a fresh one. */
    static long requestedSeed() {
        return Seeds.requested().orElseGet(() -> Machine.randomness().nextLong() >>> 1);
    }

    /** For tests, with three nodes. */
    static void run(String name, String settings, Course course) {
        long seed = requestedSeed();
        new Experiment(name, seed, NODES, settings, Set.of(), Seeds.replay(seed)).run(course);
    }

    void run(Course course) {
        Path folder = Product.installed().home().resolve(RUNS).resolve(name + "-" + Long.toHexString(seed));
        System.out.println(name + ": seed " + seed + ", in " + folder);
        Folders.delete(folder);
        Site site = Site.with(used, folder.resolve("hosts"), profile.secure());
        try (ProcessCluster cluster =
                new ProcessCluster(folder, nodes, settings + profile.settings(), profile.nodeHeap(), site, old)) {
            course.run(new Setting(cluster, folder, new SeededRandomness(seed)));
        } catch (AssertionError | RuntimeException failure) {
            throw new ChaosFailure(
                    name + " failed: "
                            + Optional.ofNullable(failure.getMessage()).orElse(failure.toString())
                            + "\nIts files are in " + folder + "\nTo replay: " + replay,
                    failure);
        }
        Folders.delete(folder);
    }

    /** The body of a run. */
    @FunctionalInterface
    interface Course {
        void run(Setting setting);
    }

    /** The context of a run. */
    record Setting(ProcessCluster cluster, Path folder, SeededRandomness randomness) {}
}
