package meridian.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.Test;

/** The power fails at each step of a recovery, and the node then repeats it. */
class ServerFolderTest {
    private static final Path ROOT = Path.of("/zookeeper");
    private static final Map<String, String> OLD =
            Map.of("snapshot.1", "old snapshot", "log.2", "old log", "log.9", "old end");
    private static final int SURVIVOR = 1;
    private static final int SEEDS = 20;

    @Test
    void the_survivor_gets_the_whole_import_and_keeps_its_old_files() {
        crashAtEachStep(SURVIVOR, Map.of("snapshot.1", "imported"));
    }

    @Test
    void another_server_begins_empty_and_keeps_its_old_files() {
        crashAtEachStep(2, Map.of());
    }

    private static void crashAtEachStep(int id, Map<String, String> expected) {
        Ensemble ensemble = new Ensemble("secret", Map.of(), 2, new Membership(0, Map.of(), Set.of()), SURVIVOR);
        for (int seed = 0; seed < SEEDS; seed++) {
            boolean finished = false;
            for (int steps = 0; !finished; steps++) {
                assertThat(steps).isLessThan(100);
                SimulatedDisk disk = diskBeforeRecovery(seed);
                disk.dieAfter(steps);
                finished = catchThrowable(() -> new ServerFolder(ROOT, disk).prepare(ensemble, id)) == null;
                ServerFolder folder = new ServerFolder(ROOT, disk.crashClone());

                folder.prepare(ensemble, id);

                String run = "seed " + seed + ", crash after " + steps + " steps";
                assertThat(files(folder.disk(), "data/version-2")).as(run).isEqualTo(expected);
                assertThat(files(folder.disk(), "replaced")).as(run).isEqualTo(OLD);
                assertThat(folder.name(() -> "lost")).as(run).isEqualTo("name");
            }
        }
    }

    private static SimulatedDisk diskBeforeRecovery(int seed) {
        SimulatedDisk disk = new SimulatedDisk(new SeededRandomness(seed));
        ServerFolder folder = new ServerFolder(ROOT, disk);
        folder.name(() -> "name");
        OLD.forEach((file, text) -> disk.replace(
                folder.data().resolve("version-2", file), Bytes.utf8(text).array()));
        disk.replace(
                ROOT.resolve("replaced/log.0"),
                Bytes.utf8("from an earlier recovery").array());
        folder.importSnapshot(1, List.of(Bytes.utf8("imported").array()).iterator());
        return disk;
    }

    private static Map<String, String> files(Disk disk, String folder) {
        return disk.list(ROOT.resolve(folder)).stream()
                .filter(file -> String.valueOf(file.getFileName()).matches("(log|snapshot)\\..*"))
                .collect(Collectors.toMap(
                        file -> String.valueOf(file.getFileName()),
                        file -> Bytes.wrap(disk.read(file)).toUtf8()));
    }
}
