package meridian.deploy.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.driver.Condition;
import meridian.component.GatewayLoad;
import meridian.deploy.spec.Programs;
import meridian.deploy.state.Release;
import meridian.deploy.state.Rollout;
import meridian.deploy.state.Run;
import meridian.run.InstanceSet;
import meridian.run.InstanceStatus;
import meridian.run.InstanceStatus.Phase;
import meridian.run.ReleaseProcess;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Simulates rollouts in three regions, with slow starts, stale observations, new leaders and a region that is down. */
class RolloutPlanTest {
    private static final List<String> REGIONS = List.of("eu", "us", "ap");
    private static final int SEEDS = 200;
    private static final long STEP_MILLIS = 250;

    enum Defect {
        NONE,
        /** Both releases fail a third of their requests. */
        OUTAGE,
        /** The first region takes eight minutes to fetch the image, and then one to start it. */
        SLOW_FETCH,
        CRASHES,
        CRASHES_IN_US,
        NEVER_STARTS,
        ERRORS,
        COMMAND_FAILS
    }

    private static Release release(int number) {
        Tree sections = YamlText.parse("services: {web: {command: [v" + number + "], before: [migrate]}}");
        Programs programs = Programs.parse("shop", sections, REGIONS).numbered(number, Programs.NONE, _ -> false);
        return new Release(number, 0, "", "", List.of(), "", programs, Release.State.DEPLOYING, "", null);
    }

    private static final ReleaseChange CHANGE = new ReleaseChange("shop", release(1), release(2));

    private static final class Simulation {
        private final Defect defect;
        private final Random random;
        private final Set<String> down;
        private final Map<String, Map<Integer, InstanceStatus>> instances = new HashMap<>();
        private final Map<String, GatewayLoad.Responses> responses = new HashMap<>();
        private final Map<String, ScaleApi.Live> observed = new HashMap<>();
        private final Map<String, Run> commands = new HashMap<>();
        private final Set<String> reached = new LinkedHashSet<>();
        private Rollout rollout = Rollout.at(Rollout.Stage.COMMANDS);
        private RolloutPlan plan = new RolloutPlan(CHANGE);
        private long millis;

        Simulation(Defect defect, long seed) {
            this.defect = defect;
            this.random = new Random(seed);
            this.down = seed % 4 == 0 ? Set.of("eu") : Set.of();
            REGIONS.forEach(region ->
                    instances.put(region, new HashMap<>(Map.of(1, instance(region, 1, Phase.READY, 0)))));
        }

        private static InstanceStatus instance(String region, int release, Phase phase, int restarts) {
            return new InstanceStatus(
                    region + release, region, phase, 1, 1, restarts, null, restarts > 1 ? "exited" : "", release, null);
        }

        Release.State run() {
            for (millis = 0; millis < 3_600_000; millis += STEP_MILLIS) {
                if (random.nextInt(2000) == 0) {
                    plan = new RolloutPlan(CHANGE);
                }
                commands.replaceAll((_, run) -> random.nextInt(8) == 0
                        ? run.enter(defect == Defect.COMMAND_FAILS ? Run.State.FAILED : Run.State.SUCCEEDED, 0, "")
                        : run);
                CHANGE.targets(rollout).getFirst().regions().stream()
                        .filter(region -> !down.contains(region.region()))
                        .forEach(this::follow);
                switch (plan.next(
                        rollout,
                        new RolloutPlan.Observation(
                                millis, Map.of("web", observed), commands, down, Optional.empty()))) {
                    case RolloutPlan.Step.Continue(Rollout next) -> rollout = next;
                    case RolloutPlan.Step.RollBack failure -> rollout = rollout.fail(failure.reason());
                    case RolloutPlan.Step.StartCommand(String service) ->
                        assertThat(commands.put(
                                        service,
                                        Run.pending(Run.Trigger.RELEASE, 2, List.of(), new Run.Limits(1, 1, 1), 0)))
                                .isNull();
                    case RolloutPlan.Step.End end -> {
                        return end.outcome();
                    }
                }
            }
            throw new AssertionError("The rollout does not end: " + rollout);
        }

        /** Behaves like a fleet with one instance. */
        private void follow(InstanceSet target) {
            String region = target.region();
            Map<Integer, InstanceStatus> own = Objects.requireNonNull(instances.get(region));
            List<Integer> wanted = Stream.concat(Stream.of(target.process()), Stream.ofNullable(target.canary()))
                    .map(each -> ((ReleaseProcess) each).origin().release())
                    .toList();
            if (wanted.contains(2)) {
                assertThat(commands.values()).map(Run::state).containsExactly(Run.State.SUCCEEDED);
                reached.add(region);
            }
            wanted.forEach(release ->
                    own.putIfAbsent(release, InstanceStatus.withoutProcess(region + release, region, Phase.PENDING)));
            own.replaceAll((release, each) ->
                    each.phase() == Phase.READY || random.nextInt(6) > 0 ? each : start(region, release, each));
            if (Objects.requireNonNull(own.get(wanted.getFirst())).phase() == Phase.READY) {
                own.keySet().retainAll(wanted);
            }
            own.values().stream().filter(each -> each.phase() == Phase.READY).forEach(this::serve);
            if (random.nextInt(3) == 0) {
                observed.put(
                        region,
                        new ScaleApi.Live(
                                new Condition(Condition.State.STEADY, ""),
                                1,
                                "",
                                List.of(),
                                List.copyOf(own.values()),
                                List.of()));
            }
        }

        private InstanceStatus start(String region, int release, InstanceStatus before) {
            if (defect == Defect.SLOW_FETCH && millis < 540_000) {
                return new InstanceStatus(
                        region + release,
                        region,
                        Phase.STARTING,
                        1,
                        millis < 480_000 ? 0 : 1,
                        0,
                        null,
                        "",
                        release,
                        null);
            }
            boolean crashes = defect == Defect.CRASHES || (defect == Defect.CRASHES_IN_US && region.equals("us"));
            if (release == 2 && (crashes || defect == Defect.NEVER_STARTS)) {
                return instance(region, release, Phase.STARTING, before.restarts() + (crashes ? 1 : 0));
            }
            return instance(region, release, Phase.READY, 0);
        }

        private void serve(InstanceStatus instance) {
            double rate = defect == Defect.OUTAGE
                    ? 0.3
                    : defect == Defect.ERRORS && Objects.equals(instance.release(), 2) ? 0.5 : 0.005;
            long errors = random.doubles(5).filter(each -> each < rate).count();
            plan.record(
                    "web",
                    instance,
                    "n1",
                    responses.merge(
                            instance.id(), new GatewayLoad.Responses(5, errors, 0), GatewayLoad.Responses::plus));
        }

        Stream<Integer> releases() {
            return REGIONS.stream()
                    .filter(region -> !down.contains(region))
                    .flatMap(region -> instances.getOrDefault(region, Map.of()).keySet().stream());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "OUTAGE", "SLOW_FETCH"})
    void a_release_that_is_no_worse_reaches_the_regions_in_order(Defect defect) {
        for (long seed = 0; seed < (defect == Defect.SLOW_FETCH ? 8 : SEEDS); seed++) {
            Simulation simulation = new Simulation(defect, seed);
            assertThat(simulation.run())
                    .as("seed %d: %s", seed, simulation.rollout)
                    .isEqualTo(Release.State.SUCCEEDED);
            assertThat(simulation.releases()).containsOnly(2);
            assertThat(REGIONS).endsWith(simulation.reached.toArray(String[]::new));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CRASHES", "CRASHES_IN_US", "NEVER_STARTS", "ERRORS", "COMMAND_FAILS"})
    void a_bad_release_is_rolled_back_before_it_reaches_the_last_region(Defect defect) {
        for (long seed = 0; seed < (defect == Defect.NEVER_STARTS ? 8 : SEEDS); seed++) {
            Simulation simulation = new Simulation(defect, seed);
            assertThat(simulation.run()).as("seed %d", seed).isEqualTo(Release.State.FAILED);
            assertThat(simulation.releases()).as("seed %d", seed).containsOnly(1);
            assertThat(simulation.reached).doesNotContain("ap");
        }
    }
}
