package meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;

class VoterPlacementTest {
    @Test
    void five_copies_have_at_most_two_in_one_zone_or_region() {
        List<String> places = List.of("a", "a", "a", "b", "b", "c");
        List<Site> zones = IntStream.range(0, 6)
                .mapToObj(i -> new Site(new NodeId("n" + i), "a", places.get(i)))
                .toList();
        List<Site> regions = zones.stream()
                .map(site -> new Site(site.node(), site.zone(), Site.NO_ZONE))
                .toList();

        assertThat(new VoterPlacement("a", Survival.ZONE, 5).voters(zones))
                .extracting(Site::zone)
                .containsExactlyInAnyOrder("a", "a", "b", "b", "c");
        assertThat(new VoterPlacement("a", Survival.REGION, 5).voters(regions)).hasSize(5);
        assertThat(new VoterPlacement("a", Survival.REGION, 3).voters(regions))
                .extracting(Site::region)
                .containsExactly("a", "b", "c");
        assertThat(new VoterPlacement("a", Survival.ZONE, 5).lack(zones.subList(2, 6)))
                .get()
                .asString()
                .contains("5 copies require");
    }

    private static final VoterPlacement REGION = new VoterPlacement("eu", Survival.REGION);
    private static final VoterPlacement ZONE = new VoterPlacement("eu", Survival.ZONE);

    /** Such as "eu us/a": regions, with their zones where they have any. */
    private static List<Site> sites(String places) {
        List<Site> sites = new ArrayList<>();
        for (String place : places.strip().split(" ", -1)) {
            String[] parts = (place + "/local").split("/", -1);
            sites.add(new Site(new NodeId("n" + sites.size()), parts[0], parts[1]));
        }
        return sites;
    }

    @Test
    void no_region_has_half_of_the_votes_however_many_nodes_each_has() {
        for (int i = 0; i < 81; i++) {
            List<Site> voters = REGION.voters(sites("us ".repeat(1 + i % 3)
                    + "ap ".repeat(1 + i / 3 % 3)
                    + "sa ".repeat(i / 27)
                    + "eu ".repeat(1 + i / 9 % 3)));
            assertThat(voters.stream().collect(Collectors.groupingBy(Site::region, Collectors.counting())))
                    .containsKey("eu")
                    .allSatisfy((_, votes) -> assertThat(2 * votes).isLessThan(voters.size()));
        }
    }

    @Test
    void home_and_the_preferred_region_get_two_votes() {
        assertThat(REGION.voters(sites("us us ap ap eu eu")))
                .extracting(Site::region)
                .containsExactlyInAnyOrder("eu", "eu", "us", "us", "ap");
    }

    @Test
    void zones_are_not_counted_twice() {
        assertThat(ZONE.voters(sites("us eu/a eu/a eu/b eu/c")))
                .extracting(Site::zone)
                .containsExactly("a", "b", "c");
        assertThat(ZONE.lack(sites("eu eu eu"))).isEmpty();
        assertThat(ZONE.lack(sites("eu/a eu/a eu/b")))
                .contains("to survive a zone, eu needs nodes in 3 zones, and has 2: add a node in another one");
    }

    @Test
    void missing_nodes_are_reported() {
        assertThat(REGION.lack(sites("eu eu us us")))
                .contains(
                        "surviving the loss of a region requires 3 regions, but nodes are only in eu and us: add one node in a third region");
        assertThat(REGION.lack(sites("us ap"))).contains("no node is in eu: the regions are ap, us");
    }
}
