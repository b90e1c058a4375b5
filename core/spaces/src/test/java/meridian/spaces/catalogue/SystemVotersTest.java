package meridian.spaces.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.spaces.placement.VoteChange;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class SystemVotersTest {
    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static Set<NodeId> nodes(int count) {
        return IntStream.range(0, count)
                .mapToObj(SystemVotersTest::node)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void any_cluster_settles_on_five_live_voters_in_as_many_regions_as_possible() {
        SeededRandomness random = new SeededRandomness(1);
        for (int run = 0; run < 2000; run++) {
            int regions = 1 + random.nextInt(7);
            List<Site> sites = nodes(7 + random.nextInt(12)).stream()
                    .map(node -> new Site(node, "r" + random.nextInt(regions), "z" + random.nextInt(3)))
                    .toList();
            Set<NodeId> lost = nodes(random.nextInt(3));
            Set<NodeId> alive = nodes(sites.size());
            alive.removeAll(lost);
            String home = random.chance(0.5) ? "" : sites.getLast().region();

            Set<NodeId> voting =
                    settle(new SystemVoters(sites, alive, lost), nodes(random.chance(0.5) ? 5 : sites.size()), home);

            assertThat(voting).hasSize(5).isSubsetOf(alive);
            assertThat(regions(sites, voting))
                    .hasSize(Math.min(5, regions(sites, alive).size()));
            assertThat(home.isEmpty() || regions(sites, voting).contains(home)).isTrue();
        }
    }

    private static Set<String> regions(List<Site> sites, Set<NodeId> nodes) {
        return sites.stream()
                .filter(site -> nodes.contains(site.node()))
                .map(Site::region)
                .collect(Collectors.toSet());
    }

    private static Set<NodeId> settle(SystemVoters rules, Set<NodeId> voting, String home) {
        NodeId leader = node(4);
        for (int step = 0; step < 30; step++) {
            switch (VoteChange.next(voting, rules.wanted(voting, leader, home), rules.alive(), leader)
                    .orElse(null)) {
                case VoteChange.Promote(NodeId node) -> voting.add(node);
                case VoteChange.Demote(NodeId node) -> voting.remove(node);
                case null -> {
                    return voting;
                }
            }
        }
        throw new AssertionError("it does not settle: " + rules);
    }

    @Test
    void a_voter_keeps_its_vote_while_it_is_only_down_or_has_no_replacement() {
        List<Site> sites = nodes(6).stream()
                .map(node -> new Site(node, "eu", Site.NO_ZONE))
                .toList();
        Set<NodeId> alive = nodes(6);
        alive.remove(node(4));

        assertThat(new SystemVoters(sites, alive, Set.of()).wanted(nodes(5), node(0), ""))
                .isEqualTo(nodes(5));
        assertThat(new SystemVoters(sites, nodes(4), Set.of(node(4))).wanted(nodes(5), node(0), ""))
                .isEqualTo(nodes(5));
    }

    @Test
    void of_two_regions_the_home_or_else_the_larger_one_has_the_majority() {
        List<Site> sites = IntStream.range(0, 9)
                .mapToObj(i -> new Site(node(i), i < 3 ? "eu" : "us", Site.NO_ZONE))
                .toList();
        SystemVoters rules = new SystemVoters(sites, nodes(9), Set.of());

        assertThat(settle(rules, nodes(5), "")).filteredOn(nodes(3)::contains).hasSize(2);
        assertThat(settle(rules, nodes(9), "eu")).containsAll(nodes(3));
    }
}
