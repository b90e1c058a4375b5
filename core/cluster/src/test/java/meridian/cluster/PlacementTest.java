package meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.NodeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementTest {
    /** Such as "eu/a us/a"; the nodes are n0, n1 and so on. */
    private static List<Site> sites(String places) {
        String[] all = places.split(" ", -1);
        return IntStream.range(0, all.length)
                .mapToObj(i -> new Site(new NodeId("n" + i), all[i].split("/", -1)[0], all[i].split("/", -1)[1]))
                .toList();
    }

    private static String names(List<Site> sites) {
        return sites.stream().map(site -> site.node().name()).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "eu/a eu/b eu/c us/a ap/a, n0 n3 n4",
        "eu/a eu/a eu/a eu/b eu/b eu/c, n0 n3 n5",
        "eu/a eu/a eu/b us/a, n0 n3 n2",
        "eu/local eu/local eu/local eu/local, n0 n1 n2",
        "eu/a eu/a, n0 n1"
    })
    void regions_come_first_then_zones_then_the_preference(String places, String chosen) {
        assertThat(names(Placement.spread(List.of(), sites(places), 3))).isEqualTo(chosen);
    }

    @Test
    void existing_replicas_stay_and_count() {
        List<Site> sites = sites("eu/a eu/b eu/a eu/b eu/c");
        assertThat(names(Placement.spread(sites.subList(2, 4), sites, 3))).isEqualTo("n2 n3 n4");
    }

    @Test
    void a_home_region_is_left_only_if_it_has_too_few_nodes() {
        assertThat(names(Placement.within("eu", List.of(), sites("us/a eu/a eu/a eu/b eu/c"), 3)))
                .isEqualTo("n1 n3 n4");
        assertThat(names(Placement.within("eu", List.of(), sites("us/a eu/a eu/b"), 3)))
                .isEqualTo("n1 n2 n0");
    }
}
