package meridian.spaces;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.testkit.History;
import meridian.testkit.KeyValueModel;
import meridian.testkit.Linearizability;
import meridian.testkit.Scenario;
import meridian.testkit.check.StalenessChecker;

/** Checks the clients' history in each space. A space that is deleted and recreated is a different one. */
final class SpaceChecks {
    private final Map<Integer, History<KeyValueModel.Input, KeyValueModel.Output>> histories = new TreeMap<>();
    private final Map<Integer, StalenessChecker> ages = new TreeMap<>();
    private final Map<String, Integer> newest = new HashMap<>();
    private final List<String> servedTwice = new ArrayList<>();

    History<KeyValueModel.Input, KeyValueModel.Output> history(int group) {
        return histories.computeIfAbsent(group, _ -> new History<>());
    }

    StalenessChecker ages(int group) {
        return ages.computeIfAbsent(group, _ -> new StalenessChecker());
    }

    /** A write or a linearizable read begins. Returns what to run when it is answered. */
    Runnable requested(String space, int group) {
        int before = newest.getOrDefault(space, 0);
        return () -> {
            newest.merge(space, group, Math::max);
            if (group < before) {
                servedTwice.add(space + " is served by two groups: " + group + " answered after " + before);
            }
        };
    }

    Scenario.Traffic traffic() {
        return histories.values().stream()
                .map(Scenario.Traffic::of)
                .reduce(new Scenario.Traffic(0, 0), Scenario.Traffic::plus);
    }

    void require() {
        assertThat(servedTwice).isEmpty();
        histories
                .values()
                .forEach(history -> Linearizability.requireByKey(
                        new KeyValueModel(), history.operations(), KeyValueModel.Input::key));
        ages.values().forEach(StalenessChecker::require);
    }
}
