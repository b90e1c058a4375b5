package meridian.spaces;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import meridian.base.NodeId;
import meridian.cluster.Site;
import org.junit.jupiter.api.Test;

class VoterPlacementTest {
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
