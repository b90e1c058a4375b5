package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import meridian.base.NodeId;
import meridian.cache.cluster.ShardMap.Holding;
import meridian.cache.cluster.ShardMap.Report;
import meridian.cache.cluster.ShardMap.Shard;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.cluster.Site;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes join and leave, and replicate as the map says. */
class ShardMapTest {
    private static final int SHARDS = 7;
    private static final int COPIES = 1;
    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
    private static final Holding NOTHING = new Holding(false, 0, 0, false);

    /** What each node has of each shard. */
    private final Map<String, List<Holding>> held = new TreeMap<>();

    private List<ClusterMember> members = List.of();
    private ShardMap map = ShardMap.empty(SHARDS);

    ShardMapTest() {
        NODES.forEach(this::lose);
    }

    private void lose(String node) {
        held.put(node, new ArrayList<>(Collections.nCopies(SHARDS, NOTHING)));
    }

    private List<Holding> of(String node) {
        return Objects.requireNonNull(held.get(node));
    }

    private Map<String, Report> reports(Set<String> alive) {
        Map<String, Report> reports = new HashMap<>();
        alive.forEach(node -> reports.put(node, new Report(node + ":6379", List.copyOf(of(node)))));
        return reports;
    }

    /** Primaries have their shards, and replicas catch up after a while. */
    private void work(Set<String> alive, SeededRandomness random) {
        for (int i = 0; i < SHARDS; i++) {
            Shard shard = map.shards().get(i);
            if (alive.contains(shard.owner())) {
                for (String copy : shard.replicas()) {
                    if (alive.contains(copy) && random.nextInt(3) == 0) {
                        of(copy).set(i, new Holding(true, shard.term(), 1, false));
                    }
                }
                boolean released = !shard.successor().isEmpty()
                        && of(shard.successor()).get(i).term() == shard.term();
                of(shard.owner()).set(i, new Holding(true, shard.term(), 2, released));
            }
        }
    }

    private void step(Set<String> alive, Set<String> silent) {
        ShardMap before = map;
        map = map.next(reports(alive), silent, members, COPIES, map.version() + 1);
        for (int i = 0; i < SHARDS; i++) {
            Shard old = before.shards().get(i);
            Shard now = map.shards().get(i);
            assertThat(now.replicas()).doesNotContain(now.owner()).doesNotHaveDuplicates();
            assertThat(now.term()).isGreaterThanOrEqualTo(old.term());
            if (!now.owner().equals(old.owner())) {
                assertThat(now.term()).isGreaterThan(old.term());
                int shard = i;
                if (alive.stream().anyMatch(node -> of(node).get(shard).whole())) {
                    assertThat(of(now.owner()).get(i).whole())
                            .as("%s owns shard %d", now.owner(), i)
                            .isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void every_shard_has_an_up_to_date_primary_and_the_load_is_balanced(long seed) {
        SeededRandomness random = new SeededRandomness(seed);
        Set<String> alive = new HashSet<>(NODES.subList(0, 1 + random.nextInt(NODES.size())));
        for (int i = 0; i < 500; i++) {
            String node = random.pick(NODES);
            if (random.nextInt(10) == 0) {
                if (!alive.add(node) && alive.size() > 1) {
                    alive.remove(node);
                    lose(node);
                }
            }
            work(alive, random);
            step(alive, Set.of());
            assertThat(map.shards()).allSatisfy(shard -> assertThat(alive).contains(shard.owner()));
        }
        for (int i = 0; i < 200; i++) {
            work(alive, random);
            step(alive, Set.of());
        }
        List<Long> owned = alive.stream()
                .map(node -> map.shards().stream()
                        .filter(shard -> shard.owner().equals(node))
                        .count())
                .sorted()
                .toList();
        assertThat(owned.getLast() - owned.getFirst()).isLessThan(2);
        assertThat(map.shards())
                .allSatisfy(shard -> assertThat(shard.replicas()).hasSize(Math.min(COPIES, alive.size() - 1)));
        assertThat(map.next(reports(alive), Set.of(), members, COPIES, Long.MAX_VALUE))
                .isSameAs(map);
    }

    @Test
    void a_silent_node_keeps_its_shards() {
        step(Set.of("n1", "n2"), Set.of());
        ShardMap before = map;
        step(Set.of("n1"), Set.of("n2"));
        assertThat(map.shards().stream().map(Shard::owner))
                .containsExactlyElementsOf(
                        before.shards().stream().map(Shard::owner).toList());
        step(Set.of("n1"), Set.of());
        assertThat(map.shards()).allSatisfy(shard -> assertThat(shard.owner()).isEqualTo("n1"));
    }

    @Test
    void a_slow_replica_is_awaited_when_its_primary_stops() {
        Set<String> all = Set.of("n1", "n2", "n3");
        step(all, Set.of());
        Shard shard = map.shards().getFirst();
        String copy = shard.replicas().getFirst();
        of(copy).set(0, new Holding(true, shard.term(), 1, false));
        String third = all.stream().filter(node -> !shard.isOn(node)).findAny().orElseThrow();

        step(Set.of(third), Set.of(copy));
        step(Set.of(third, copy), Set.of());
        assertThat(map.shards().getFirst().owner()).isEqualTo(copy);
    }

    @Test
    void it_survives_a_round_trip() {
        step(Set.of("n1", "n2", "n3"), Set.of());
        Rpc.Codec<ShardMap> codec = Rpc.Codec.json(ShardMap.class);
        assertThat(codec.decode().apply(codec.encode().apply(map))).isEqualTo(map);
    }

    /** n1 and n2 share a zone, and so do n3 and n4. */
    private void settle(String draining) {
        members = IntStream.range(0, 4)
                .mapToObj(i -> new ClusterMember(
                        new Site(new NodeId(NODES.get(i)), "eu", "zone" + i / 2),
                        ClusterMember.Liveness.ALIVE,
                        NODES.get(i).equals(draining),
                        Optional.empty()))
                .toList();
        SeededRandomness random = new SeededRandomness(1);
        for (int i = 0; i < 200; i++) {
            work(Set.copyOf(NODES.subList(0, 4)), random);
            step(Set.copyOf(NODES.subList(0, 4)), Set.of());
        }
    }

    @Test
    void a_replica_is_in_another_zone_than_its_primary() {
        settle("");
        assertThat(map.shards())
                .allSatisfy(shard -> assertThat(shard.replicas())
                        .singleElement()
                        .matches(copy -> NODES.indexOf(copy) / 2 != NODES.indexOf(shard.owner()) / 2));
    }

    @Test
    void a_draining_node_hands_all_shards_over() {
        settle("");
        settle("n2");
        assertThat(map.shards())
                .noneMatch(shard -> shard.isOn("n2"))
                .allMatch(shard -> shard.replicas().size() == COPIES);
    }
}
