package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import meridian.cache.cli.RespClient;
import meridian.component.Problem;
import meridian.testcluster.DamageTrial;
import meridian.testcluster.DamageTrial.Fault;
import meridian.testcluster.DamageTrial.Stop;
import meridian.testkit.Damage;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The file of a persistent shard, which has its snapshot and its log, is damaged. */
@Tag("node")
@Tag("long")
@Timeout(300)
class DamagedCacheTest {
    private static final String FILE = "cache/.*\\.aof";

    @AutoClose
    private final CacheNodes nodes = CacheNodes.start("persistence: always", "local", "local", "local");

    private final DamageTrial trial =
            new DamageTrial(nodes.cluster(), new Keys(), Seeds.requested().orElse(1L));

    private final class Keys implements DamageTrial.Resource {
        /** It waits until the running nodes are the voters, and have the key. */
        @Override
        public void write(int node, String key) {
            await("+OK", () -> nodes.request(node, "set", key, "v"));
            String replicas = String.valueOf(nodes.cluster().runningNodes().size() - 1);
            await(":" + replicas, () -> nodes.request(node, "wait", replicas, "1000"));
        }

        /** A client would wait for a primary. */
        @Override
        public Optional<List<String>> read(int node) {
            if (nodes.status(node).matches(".*(starting|failed|accepts no writes).*")) {
                return Optional.empty();
            }
            try (RespClient client = nodes.client(node)) {
                if (client.request("keys", "key-*") instanceof List<?> keys) {
                    return Optional.of(keys.stream()
                            .map(key -> key.toString().substring(1))
                            .toList());
                }
                return Optional.empty();
            } catch (UncheckedIOException _) {
                return Optional.empty();
            }
        }
    }

    @Test
    void a_file_that_is_cut_between_records_elects_no_primary_and_is_rebuilt() {
        trial.damageOneOfTwo(Stop.CRASH, Fault.cutBetweenRecords(FILE));

        assertThat(trial.status(0).orElseThrow().problems())
                .map(Problem::title)
                .containsExactly("The copy of cache shard-0-of-1 on n1 was damaged");
    }

    @Test
    void a_file_with_any_damage_is_rebuilt() {
        for (Damage damage : Damage.values()) {
            trial.damageOneOfTwo(Stop.CRASH, Fault.of(damage, FILE));
        }
    }

    @Test
    void a_reverted_disk_catches_up() {
        trial.damageOneOfThree(Stop.CRASH, Fault.revertedDisk());
        trial.damageWhileOthersRun(Fault.revertedDisk());
    }

    @Test
    void a_damaged_majority_serves_nothing_and_discards_nothing() {
        trial.damageMajority(Damage.TRUNCATED, FILE);
    }
}
