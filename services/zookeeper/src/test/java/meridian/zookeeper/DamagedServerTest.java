package meridian.zookeeper;

import static meridian.testkit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.base.Machine;
import meridian.component.ComponentStatus;
import meridian.component.Problem;
import meridian.testcluster.DamageTrial;
import meridian.testcluster.DamageTrial.Fault;
import meridian.testcluster.DamageTrial.Stop;
import meridian.testcluster.TestCluster;
import meridian.testkit.Damage;
import meridian.testkit.Seeds;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The transaction logs and the snapshots of a server are damaged. */
@Tag("process")
@Tag("long")
@Timeout(400)
@SuppressWarnings("try") // The close method of ZooKeeper's client may be interrupted.
class DamagedServerTest {
    private static final String LOG = "zookeeper/data/version-2/log\\..*";
    private static final String SNAPSHOT = "zookeeper/data/version-2/snapshot\\..*";

    @AutoClose
    private final Servers servers = new Servers(TestCluster.ofSize(3), "startup: always");

    private final DamageTrial trial =
            new DamageTrial(servers.cluster, new Znodes(), Seeds.requested().orElse(1L));

    /** A node that starts late joins without a vote, and the trials need three voters. */
    @BeforeEach
    void awaitAllVoters() {
        servers.commands.until("status", "3 of 3 voters up");
    }

    private final class Znodes implements DamageTrial.Resource {
        @Override
        public void write(int node, String key) {
            until(
                    key + " is created",
                    () -> call(node, client -> {
                                if (client.exists("/" + key, false) == null) {
                                    client.create(
                                            "/" + key, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                                }
                                return List.of();
                            })
                            .isPresent());
        }

        /** A new session is a write, so it finds all earlier ones. */
        @Override
        public Optional<List<String>> read(int node) {
            return call(node, client -> client.getChildren("/", false));
        }
    }

    private interface Request {
        List<String> send(ZooKeeper client) throws KeeperException, InterruptedException;
    }

    private Optional<List<String>> call(int node, Request request) {
        ComponentStatus.State state = servers.cluster
                .component(node, "zookeeper")
                .status()
                .orElseThrow()
                .state();
        if (state == ComponentStatus.State.STARTING || state == ComponentStatus.State.FAILED) {
            return Optional.empty();
        }
        try (ZooKeeper client = servers.client(node)) {
            return Optional.of(request.send(client));
        } catch (KeeperException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_log_that_is_cut_between_records_elects_no_leader_and_is_rebuilt() {
        trial.damageOneOfTwo(Stop.CRASH, Fault.cutBetweenRecords(LOG));

        assertThat(Damage.targets(servers.folder(0), "replaced/log.*")).isNotEmpty();
        assertThat(trial.status(0).orElseThrow().problems())
                .map(Problem::title)
                .containsExactly("The copy of ZooKeeper on n1 was damaged");
    }

    @Test
    void a_server_with_a_flipped_bit_in_its_log_or_without_snapshots_is_rebuilt() {
        trial.damageOneOfTwo(Stop.CRASH, Fault.of(Damage.FLIPPED_BIT, LOG));
        trial.damageOneOfTwo(Stop.CRASH, (older, _) -> {
            Damage.targets(older.folder(), SNAPSHOT).forEach(Machine.disk()::delete);
            return "all snapshots deleted";
        });
    }

    @Test
    void a_server_that_lacks_a_log_before_its_last_one_is_rebuilt() {
        // Each restart begins another log.
        trial.damageOneOfThree(Stop.IN_ORDER, (_, _) -> "no damage");
        trial.damageOneOfTwo(Stop.CRASH, (older, randomness) -> {
            List<Path> snapshots = Damage.targets(older.folder(), SNAPSHOT);
            snapshots.subList(1, snapshots.size()).forEach(Machine.disk()::delete);
            return Damage.DELETED.apply(Damage.targets(older.folder(), LOG).getFirst(), randomness);
        });
    }

    @Test
    void a_reverted_disk_catches_up() {
        trial.damageOneOfThree(Stop.CRASH, Fault.revertedDisk());
    }

    @Test
    void a_damaged_majority_serves_nothing_and_discards_nothing() {
        trial.damageMajority(Damage.DELETED, LOG);
    }
}
