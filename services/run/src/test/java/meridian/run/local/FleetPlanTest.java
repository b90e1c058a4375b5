package meridian.run.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.NodeId;
import meridian.cluster.Site;
import meridian.run.InstanceStatus.Phase;
import meridian.run.PlainProcess;
import meridian.run.ProcessSpec;
import meridian.run.ProcessSpec.UpdateOrder;
import meridian.run.ProcessTemplate;
import meridian.server.config.Description;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FleetPlanTest {
    private final Map<String, FleetPlan.Host> hosts = new HashMap<>();
    private final Map<String, Phase> phases = new HashMap<>();
    private final IntSummaryStatistics ready = new IntSummaryStatistics();
    private final IntSummaryStatistics running = new IntSummaryStatistics();
    private Fleet fleet = Fleet.EMPTY;
    private Optional<String> canary = Optional.empty();
    private int ids;

    @BeforeEach
    void startFourInstances() {
        host("n1", "a", false, 9);
        host("n2", "a", false, 9);
        host("n3", "b", false, 9);
        round("old", 4, 9);
    }

    private void host(String name, String zone, boolean draining, int free) {
        hosts.put(name, new FleetPlan.Host(new Site(new NodeId(name), "eu", zone), draining, free));
    }

    /** A command that begins with "alone" stops first. */
    private static ProcessTemplate spec(String command) {
        ProcessSpec usual = Description.defaults(fields -> ProcessSpec.read(fields, ProcessSpec.Role.TARGET, 1));
        UpdateOrder order = command.startsWith("alone") ? UpdateOrder.STOP_FIRST : UpdateOrder.START_FIRST;
        ProcessSpec spec = new ProcessSpec(
                List.of(command),
                usual.env(),
                usual.health(),
                usual.limits(),
                usual.timeouts(),
                order,
                usual.ports(),
                usual.storage(),
                usual.needs(),
                usual.overrides());
        return new PlainProcess(spec, "shop", null, "/");
    }

    private void round(String command, int size, int max) {
        ProcessTemplate spec = spec(command);
        fleet.assignments()
                .forEach(each -> phases.put(
                        each.id(),
                        each.stopping()
                                ? Phase.STOPPED
                                : commandOf(each).equals("broken") ? Phase.BACK_OFF : Phase.READY));
        fleet.assignments().stream()
                .filter(each -> !hosts.containsKey(each.node()))
                .forEach(each -> phases.remove(each.id()));
        fleet = new FleetPlan(fleet, spec, canary.map(FleetPlanTest::spec), hosts, phases)
                .next(size, max, () -> "shop-" + ++ids);
    }

    private void settle(String command, int size, int max) {
        for (int i = 0; i < 20; i++) {
            round(command, size, max);
            ready.accept((int) fleet.assignments().stream()
                    .filter(each -> !each.stopping() && phases.get(each.id()) == Phase.READY)
                    .count());
            running.accept(fleet.assignments().size());
        }
    }

    private String commandOf(Fleet.Assignment each) {
        return fleet.specOf(each).spec().command().getFirst();
    }

    private Stream<String> nodes() {
        return fleet.assignments().stream().map(Fleet.Assignment::node).sorted();
    }

    @Test
    void instances_are_spread_over_zones_and_then_nodes_in_both_directions() {
        assertThat(nodes()).containsExactly("n1", "n2", "n3", "n3");
        settle("old", 2, 9);
        assertThat(nodes()).hasSize(2).containsOnlyOnce("n3");
    }

    @ParameterizedTest
    @CsvSource({"9, 4", "5, 4", "4, 3"})
    void an_update_keeps_the_capacity_unless_that_would_exceed_max(int max, int readyMin) {
        settle("new", 4, max);

        assertThat(fleet.assignments()).map(this::commandOf).containsExactly("new", "new", "new", "new");
        assertThat(ready.getMin()).isEqualTo(readyMin);
        assertThat(nodes()).containsExactly("n1", "n2", "n3", "n3");
        assertThat(running.getMax()).isLessThanOrEqualTo(max);
    }

    @Test
    void a_broken_update_stops_after_one_instance_and_can_be_reverted() {
        Fleet before = fleet;
        settle("broken", 4, 9);
        assertThat(running.getMax()).isEqualTo(5);

        settle("old", 4, 9);
        assertThat(fleet).isEqualTo(before);
    }

    @Test
    void the_old_version_scales_up_while_an_update_is_broken() {
        settle("broken", 7, 9);

        assertThat(fleet.assignments()).map(this::commandOf).hasSize(8).containsOnlyOnce("broken");
    }

    @Test
    void a_new_node_takes_its_share_without_a_loss_of_capacity() {
        host("n4", "b", false, 9);
        settle("old", 4, 9);

        assertThat(nodes()).containsExactly("n1", "n2", "n3", "n4");
        assertThat(ready.getMin()).isEqualTo(4);
    }

    @Test
    void the_instances_of_lost_and_draining_nodes_start_elsewhere() {
        hosts.remove("n1");
        host("n3", "b", true, 0);
        settle("old", 4, 9);

        assertThat(nodes()).containsExactly("n2", "n2", "n2", "n2");
        assertThat(ready.getMin()).isEqualTo(3);
    }

    @Test
    void a_draining_node_keeps_its_instances_while_no_other_has_a_free_slot() {
        List.of("n1", "n2", "n3").forEach(name -> host(name, "a", name.equals("n3"), 0));
        settle("old", 4, 4);

        assertThat(ready.getMin()).isEqualTo(4);
    }

    @Test
    void a_former_instance_of_a_node_that_has_returned_counts_towards_max() {
        phases.put("former", Phase.DRAINING);
        settle("old", 6, 6);

        assertThat(running.getMax()).isEqualTo(5);
    }

    @Test
    void a_canary_runs_beside_all_instances_until_it_is_promoted() {
        canary = Optional.of("new");
        settle("old", 4, 5);
        assertThat(fleet.assignments()).map(this::commandOf).containsExactly("old", "old", "old", "old", "new");
        String id = fleet.assignments().getLast().id();

        canary = Optional.empty();
        settle("new", 4, 5);
        assertThat(fleet.assignments()).map(this::commandOf).containsExactly("new", "new", "new", "new");
        assertThat(fleet.assignments()).map(Fleet.Assignment::id).contains(id);
        assertThat(ready.getMin()).isEqualTo(4);
    }

    @Test
    void a_canary_that_is_withdrawn_stops_and_no_other_instance_does() {
        Fleet before = fleet;
        canary = Optional.of("new");
        settle("old", 4, 5);
        canary = Optional.empty();
        settle("old", 4, 5);
        assertThat(fleet).isEqualTo(before);
    }

    @Test
    void a_first_release_starts_one_instance_even_at_size_zero() {
        settle("old", 0, 2);
        canary = Optional.of("old");
        settle("old", 0, 2);
        assertThat(fleet.assignments()).hasSize(1);
    }

    @Test
    void an_instance_that_stops_first_leaves_a_draining_node_before_its_replacement_starts() {
        settle("alone", 1, 2);
        String node = nodes().findFirst().orElseThrow();
        host(node, "a", true, 0);

        for (int i = 0; i < 5; i++) {
            round("alone", 1, 2);
            assertThat(fleet.assignments()).hasSize(1);
        }

        assertThat(nodes()).doesNotContain(node);
    }

    /** Releases follow each other at random moments, while instances take a random time to start and to stop. */
    @Test
    void a_version_that_stops_first_never_runs_beside_another_one() {
        List<String> commands = List.of("old", "new", "alone-1", "alone-2");
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            fleet = Fleet.EMPTY;
            phases.clear();
            int size = 1 + random.nextInt(3);
            String wanted = "old";
            for (int step = 0; step < 100; step++) {
                if (random.nextInt(8) == 0) {
                    wanted = commands.get(random.nextInt(commands.size()));
                }
                for (Fleet.Assignment each : fleet.assignments()) {
                    if (random.nextBoolean()) {
                        phases.put(each.id(), each.stopping() ? Phase.STOPPED : Phase.READY);
                    }
                }
                fleet = new FleetPlan(fleet, spec(wanted), Optional.empty(), hosts, phases)
                        .next(size, size + 1, () -> "shop-" + ++ids);

                Set<String> versions =
                        fleet.assignments().stream().map(this::commandOf).collect(Collectors.toSet());
                if (versions.stream().anyMatch(command -> command.startsWith("alone"))) {
                    assertThat(versions).as("seed %d", seed).hasSize(1);
                    assertThat(fleet.assignments()).as("seed %d", seed).hasSizeLessThanOrEqualTo(size);
                }
            }
            settle(wanted, size, size + 1);
            assertThat(fleet.assignments())
                    .map(this::commandOf)
                    .as("seed %d", seed)
                    .hasSize(size)
                    .containsOnly(wanted);
        }
    }
}
