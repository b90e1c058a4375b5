package meridian.spaces.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Group;
import meridian.spaces.catalogue.Replication;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.SpaceHealth;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The placer and the reconciler's steps together. Nodes are named by region, zone and number. */
class PlacerTest {
    private static final int ROUNDS_MAX = 20;

    private final List<Site> sites = new ArrayList<>();
    private final Set<NodeId> down = new TreeSet<>();
    private final Set<NodeId> lost = new TreeSet<>();
    private final Map<Integer, Set<NodeId>> groups = new TreeMap<>();
    private Catalogue catalogue = Catalogue.decode(Bytes.EMPTY);

    private static List<NodeId> nodes(String names) {
        return Stream.of(names.split(" ")).map(NodeId::new).toList();
    }

    private void join(String names) {
        nodes(names)
                .forEach(node -> sites.add(
                        new Site(node, node.name().substring(0, 2), node.name().substring(3, 4))));
    }

    private void create(String home, Survival survival) {
        int number = groups.size() + 1;
        catalogue = catalogue.with(new Space(
                number, "s" + number, home, survival, 0, 0, 0, List.of(), Optional.empty(), Replication.EVERYWHERE));
        groups.put(
                number,
                new VoterPlacement(home, survival)
                        .voters(sites).stream().map(Site::node).collect(Collectors.toCollection(TreeSet::new)));
    }

    private void lose(String names) {
        down.addAll(nodes(names));
        lost.addAll(nodes(names));
    }

    private void move(int number, String home) {
        catalogue = catalogue
                .with(catalogue.space(number).orElseThrow().withHome(home))
                .withVoters(number, Set.of());
    }

    private boolean hasMajority(Set<NodeId> voters) {
        return voters.stream().filter(node -> !down.contains(node)).count() > voters.size() / 2;
    }

    /** Returns whether anything has changed. */
    private boolean step() {
        Set<NodeId> alive = sites.stream()
                .map(Site::node)
                .filter(node -> !down.contains(node))
                .collect(Collectors.toSet());
        Map<Integer, Set<NodeId>> led = new TreeMap<>(groups);
        led.values().removeIf(voters -> !hasMajority(voters));
        Catalogue before = catalogue;
        catalogue = Catalogue.decode(new Placer(sites, alive, lost, (_, _) -> Duration.ZERO)
                .place(new SpaceHealth(catalogue, Map.of()), led, led.keySet())
                .encode());
        boolean changed = !catalogue.equals(before);
        for (var group : led.entrySet()) {
            Set<NodeId> voters = group.getValue();
            changed |= VoteChange.next(
                            voters,
                            catalogue.votersOf(group.getKey()),
                            alive,
                            voters.iterator().next())
                    .map(change -> switch (change) {
                        case VoteChange.Promote(NodeId node) -> voters.add(node);
                        case VoteChange.Demote(NodeId node) -> voters.remove(node);
                    })
                    .orElse(false);
            assertThat(hasMajority(voters)).as("a step keeps the majority").isTrue();
        }
        return changed;
    }

    /** Returns the voters of the first group. */
    private String settle() {
        for (int round = 0; step(); round++) {
            assertThat(round).as("rounds until nothing changes").isLessThan(ROUNDS_MAX);
        }
        return groups.values().iterator().next().stream().map(NodeId::name).collect(Collectors.joining(" "));
    }

    @Test
    void a_lost_voter_is_replaced_in_its_zone_and_does_not_get_its_vote_back() {
        join("eu-a1 eu-a2 eu-b1 eu-c1 eu-c2 us-a1");
        create("eu", Survival.ZONE);
        down.addAll(nodes("eu-c1"));
        assertThat(settle()).isEqualTo("eu-a1 eu-b1 eu-c1");
        lose("eu-c1");
        assertThat(settle()).isEqualTo("eu-a1 eu-b1 eu-c2");
        down.clear();
        lost.clear();
        assertThat(settle()).isEqualTo("eu-a1 eu-b1 eu-c2");
    }

    @Test
    void a_lost_voter_keeps_its_vote_until_a_node_fits_the_rules() {
        join("eu-a1 eu-a2 us-a1 ap-a1");
        create("eu", Survival.REGION);
        lose("ap-a1");
        assertThat(settle()).isEqualTo("ap-a1 eu-a1 us-a1");
        join("sa-a1");
        assertThat(settle()).isEqualTo("eu-a1 sa-a1 us-a1");
    }

    @Test
    void five_voters_become_three_if_only_those_survive_a_region() {
        join("eu-a1 eu-b1 us-a1 us-b1 ap-a1");
        create("eu", Survival.REGION);
        lose("us-a1");
        assertThat(settle()).isEqualTo("ap-a1 eu-a1 us-b1");
    }

    @Test
    void a_space_keeps_its_voters_while_its_new_home_is_down() {
        join("eu-a1 eu-b1 eu-c1 us-a1 us-b1 us-c1");
        create("eu", Survival.ZONE);
        move(1, "us");
        lose("us-a1 us-b1 us-c1");
        assertThat(settle()).isEqualTo("eu-a1 eu-b1 eu-c1");
        down.clear();
        lost.clear();
        assertThat(settle()).isEqualTo("us-a1 us-b1 us-c1");
    }

    @Test
    void the_votes_of_a_lost_node_are_spread() {
        join("eu-a1 eu-b1 eu-c1 eu-c2 eu-c3");
        IntStream.range(0, 10).forEach(_ -> create("eu", Survival.ZONE));
        lose("eu-c1");
        settle();
        assertThat(groups.values())
                .filteredOn(voters -> voters.containsAll(nodes("eu-c2")))
                .hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"30, 500, 20", "12, 24, 500", "7, 24, 500", "4, 24, 500"})
    @Tag("long")
    void groups_settle_after_random_losses_and_moves(int nodes, int spaces, int faults) {
        SeededRandomness random = new SeededRandomness(nodes);
        List<String> regions = List.of("eu", "us", "ap", "sa");
        IntStream.range(0, nodes).forEach(n -> join(regions.get(n % 4) + "-" + "abc".charAt(n / 4 % 3) + n));
        IntStream.range(0, spaces).forEach(_ -> create(random.pick(regions), random.pick(List.of(Survival.values()))));
        for (int fault = 0; fault < faults; fault++) {
            down.removeIf(_ -> random.chance(0.4));
            lost.retainAll(down);
            lost.addAll(down);
            down.add(random.pick(sites).node());
            move(1 + random.nextInt(spaces), random.pick(regions));
            if (random.chance(0.2)) {
                settle();
            } else {
                step();
            }
        }
        down.clear();
        lost.clear();
        settle();
        assertThat(groups)
                .isEqualTo(
                        catalogue.groups().values().stream().collect(Collectors.toMap(Group::number, Group::voters)));
        for (Space space : catalogue.spaces()) {
            VoterPlacement placement = new VoterPlacement(space.home(), space.survival());
            List<Site> voters = sites.stream()
                    .filter(site -> catalogue.votersOf(space.number()).contains(site.node()))
                    .toList();
            assertThat(placement.lack(voters).isEmpty())
                    .as(space.name())
                    .isEqualTo(placement.lack(sites).isEmpty());
        }
    }
}
