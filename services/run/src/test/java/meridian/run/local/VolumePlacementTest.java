package meridian.run.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import meridian.run.VolumeName;
import meridian.run.local.VolumeRows.Copy;
import meridian.run.local.VolumeRows.Intent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VolumePlacementTest {
    private static final VolumeName DATA = new VolumeName("shop", "data");
    private static final VolumeName INDEX = new VolumeName("shop", "index");
    private static final Set<String> NODES = Set.of("n1", "n2");

    @Test
    void an_instance_runs_only_on_the_node_of_its_volume() {
        VolumePlacement placement = new VolumePlacement(Set.of(), Map.of(DATA, Copy.on("n2", 1)));

        assertThat(NODES).filteredOn(placement::allows).containsExactly("n2");
        assertThat(placement.notice(NODES)).isEmpty();
        assertThat(placement.notice(Set.of("n1")).orElseThrow().reason()).contains("n2, which is down");
    }

    @ParameterizedTest
    @EnumSource(names = {"MOVE", "DETACH", "DELETE"})
    void it_runs_nowhere_while_its_volume_changes(Intent intent) {
        VolumePlacement placement =
                new VolumePlacement(Set.of(), Map.of(DATA, Copy.on("n1", 1).with(intent, "n2", "")));

        assertThat(NODES).noneMatch(placement::allows);
        assertThat(placement.notice(NODES)).isPresent();
    }

    @Test
    void it_gets_no_empty_volume_in_place_of_a_missing_one() {
        VolumePlacement placement = new VolumePlacement(Set.of(INDEX), Map.of(DATA, Copy.on("n1", 1)));

        assertThat(NODES).noneMatch(placement::allows);
        assertThat(placement.notice(NODES).orElseThrow().reason()).contains("restore-item volume shop.index");
    }

    @Test
    void it_runs_nowhere_if_its_volumes_are_apart() {
        VolumePlacement placement =
                new VolumePlacement(Set.of(), Map.of(DATA, Copy.on("n1", 1), INDEX, Copy.on("n2", 2)));

        assertThat(NODES).noneMatch(placement::allows);
        assertThat(placement.notice(NODES).orElseThrow().reason()).contains("different nodes");
    }
}
