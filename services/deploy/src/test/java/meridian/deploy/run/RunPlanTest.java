package meridian.deploy.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.deploy.spec.Job;
import meridian.deploy.spec.Programs;
import meridian.deploy.state.Run;
import meridian.deploy.state.Runs;
import meridian.server.config.Tree;
import meridian.server.config.YamlText;
import org.junit.jupiter.api.Test;

class RunPlanTest implements RunPlan.Nodes {
    private final List<String> alive = new ArrayList<>(List.of("n1", "n2"));
    private String keys = "";
    private boolean expired;
    private Runs runs = Runs.NONE;

    @Override
    public List<String> candidates(Run run) {
        return alive;
    }

    @Override
    public boolean isDown(String node) {
        return !alive.contains(node);
    }

    @Override
    public boolean hasExpired(Run run) {
        return expired;
    }

    private void at(long... seconds) {
        Tree sections = YamlText.parse("jobs: {sum: {command: [a], schedule: '@every 1m', " + keys + "}}");
        Job job = Programs.parse("shop", sections, List.of("eu")).jobs().get("sum");
        for (long each : seconds) {
            runs = new RunPlan(Optional.ofNullable(job), 1, each * 1000, Duration.ofSeconds(15), this).next(runs);
        }
    }

    private void startFirstRun() {
        at(1, 60);
        runs = runs.map(run -> run.started(60_000));
    }

    private Stream<String> history() {
        return runs.runs().stream()
                .map(run -> (run.dueMillis() / 1000 + " " + run.state().label() + " " + run.node()).strip());
    }

    @Test
    void a_time_gets_one_run_even_if_the_clock_goes_back() {
        at(1, 59, 60, 61, 30, 62);
        assertThat(history()).containsExactly("60 pending n1");
    }

    @Test
    void after_an_outage_the_newest_time_runs_and_the_others_are_reported() {
        at(1, 250);
        assertThat(history()).containsExactly("60 missed", "240 pending n1");
        assertThat(runs.runs().getFirst().message()).contains("3 scheduled runs");
    }

    @Test
    void an_outage_of_years_takes_bounded_time() {
        at(1, 100L * 365 * 86_400);
        assertThat(runs.runs().getFirst().message()).contains("at least");
        assertThat(runs.active()).hasSize(1);
    }

    @Test
    void a_pending_run_moves_to_another_node_and_is_missed_without_any() {
        keys = "starting-deadline: 20s";
        at(1, 60);
        alive.remove("n1");
        at(61);
        assertThat(history()).containsExactly("60 pending n2");
        alive.clear();
        at(62, 81);
        assertThat(history()).containsExactly("60 missed");
    }

    @Test
    void a_run_on_a_lost_node_is_not_repeated_and_blocks_the_next_until_its_lease_has_expired() {
        startFirstRun();
        alive.remove("n1");
        at(70, 120);
        expired = true;
        at(130, 170, 180);
        assertThat(history()).containsExactly("60 lost n1", "120 skipped", "180 pending n2");
    }

    @Test
    void a_replacing_run_gets_a_node_only_when_the_old_one_has_ended() {
        keys = "overlap: replace";
        startFirstRun();
        at(120, 121);
        assertThat(history()).containsExactly("60 stopping n1", "120 pending");
        runs = runs.map(run -> run.number() == 1 ? run.enter(Run.State.CANCELLED, 122_000, "") : run);
        at(123);
        assertThat(history()).containsExactly("60 cancelled n1", "120 pending n1");
    }

    @Test
    void overlapping_runs_can_be_allowed() {
        keys = "overlap: allow";
        startFirstRun();
        at(120);
        assertThat(history()).containsExactly("60 running n1", "120 pending n1");
    }

    @Test
    void a_failed_run_is_repeated_as_often_as_its_job_says() {
        keys = "retries: 1";
        at(1, 60);
        for (long second : List.of(61L, 80L)) {
            runs = runs.map(run -> run.state().isActive()
                    ? run.started(second * 1000).enter(Run.State.FAILED, second * 1000, "")
                    : run);
            at(second + 1, second + 15);
        }
        assertThat(history()).containsExactly("60 failed n1", "60 failed n1");
    }

    @Test
    void a_missed_run_stays_in_the_history_of_a_frequent_job() {
        Run pending = Run.pending(Run.Trigger.SCHEDULE, 1, List.of(), new Run.Limits(0, 0, 0), 0);
        runs = runs.add(pending.enter(Run.State.MISSED, 0, ""));
        for (int i = 0; i < 100; i++) {
            runs = runs.add(pending.enter(Run.State.SUCCEEDED, 0, ""));
        }

        assertThat(runs.runs()).hasSize(31);
        assertThat(runs.runs().getFirst().state()).isEqualTo(Run.State.MISSED);
    }
}
