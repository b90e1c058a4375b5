package meridian.chaos.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.chaos.FaultContext;
import meridian.chaos.NodeProcess;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;
import meridian.chaos.load.Workload;
import meridian.testkit.Damage;
import meridian.testkit.SeededRandomness;

/**
 * Damages the disk of the node that leads, and lets it return first, so that it wants to lead again. In half of the cases all nodes are
 * down meanwhile. The node has to repair itself.
 *
 * @param damage is done to one file; if it is empty, the whole disk returns to an older snapshot
 */
record DamagedDisk(Optional<Damage> damage) implements Disruption, Injection {
    /** In this time the others receive what the victim has sent, so a majority still has each acknowledged write after the damage. */
    private static final Duration DRAIN = Duration.ofMillis(200);

    private static final int DRAWS_MAX = 100;

    /** These hold no data or are set aside already. The reference lists the last two as not repaired. */
    private static final Pattern SPARED = Pattern.compile(
            "[^/]*\\.log|(sandbox|console|damaged|zookeeper/replaced)/.*|kafka/(log-start-offset-checkpoint|.*index)");

    static Begun beginAny(FaultContext scene) {
        boolean reverts = scene.randomness().chance(0.25);
        return new DamagedDisk(
                        reverts
                                ? Optional.empty()
                                : Optional.of(scene.randomness().pick(List.of(Damage.values()))))
                .begin(scene);
    }

    @Override
    public String inject(FaultContext scene) {
        Begun begun = begin(scene);
        Threads.sleep(scene.hold());
        begun.end().run();
        return begun.description();
    }

    @Override
    public Begun begin(FaultContext scene) {
        NodeProcess victim = scene.any();
        if (damage.isEmpty()) {
            victim.kill();
            victim.takeSnapshot();
            victim.start();
            scene.cluster().awaitReady(victim);
            scene.workloads().forEach(Workload::awaitReplicas);
        }
        scene.requestLeaders(victim);
        scene.awaitFailover(scene.nodes());
        Threads.sleep(scene.hold());

        List<NodeProcess> down = scene.randomness().chance(0.5) ? scene.nodes() : List.of(victim);
        victim.pause();
        Threads.sleep(DRAIN);
        down.forEach(NodeProcess::kill);
        String done;
        if (damage.isPresent()) {
            done = damage.get().apply(drawFile(victim.place().data(), scene.randomness()), scene.randomness());
        } else {
            victim.revertToSnapshot();
            done = "its disk reverted";
        }
        return new Begun(
                Kill.ids(down) + " killed; on " + victim.id() + " "
                        + done.replace(victim.place().data() + "/", ""),
                () -> {
                    victim.ensureStarted();
                    Threads.sleep(scene.hold());
                    down.forEach(NodeProcess::ensureStarted);
                });
    }

    /** Each component is equally likely, however many files it has. Its newest files, which have the last writes, are preferred. */
    private static Path drawFile(Path data, SeededRandomness randomness) {
        Disk disk = Machine.disk();
        List<List<Path>> components = List.copyOf(disk.walk(data).stream()
                .filter(file ->
                        !SPARED.matcher(data.relativize(file).toString()).matches())
                .sorted(Comparator.comparing(
                                (Path file) -> disk.find(file).orElseThrow().modified())
                        .reversed())
                .collect(Collectors.groupingBy(
                        file -> folderOf(data.relativize(file)), TreeMap::new, Collectors.toList()))
                .values());
        for (int draw = 0; draw < DRAWS_MAX; draw++) {
            List<Path> files = randomness.pick(components);
            // The logarithm of the rank is uniform.
            Path file = files.get((int) Math.pow(files.size() + 1, randomness.nextInt(1000) / 1000.0) - 1);
            if (!Damage.targets(file.resolveSibling(""), Pattern.quote(String.valueOf(file.getFileName())))
                    .isEmpty()) {
                return file;
            }
        }
        throw new ChaosFailure("No file in " + data + " has content");
    }

    private static String folderOf(Path file) {
        return file.getNameCount() == 1 ? "" : file.getName(0).toString();
    }
}
