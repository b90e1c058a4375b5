package meridian.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A scenario with an injected bug that its checks must detect.
 *
 * @param seedsMax how many seeds may pass before it is detected
 * @param symptoms the expected failure messages, any one of them
 */
public record Canary(Scenario scenario, int seedsMax, List<String> symptoms) {
    public Canary {
        symptoms = List.copyOf(symptoms);
    }

    public String name() {
        return scenario.name();
    }

    /** The seed and the symptom that detected it. */
    public record Caught(long seed, String symptom) {}

    /** Runs seeds from 1 until the bug is detected. Throws on another failure, or on none. */
    public Caught require(Trial trial) {
        List<String> others = new ArrayList<>();
        for (long seed = 1; seed <= seedsMax; seed++) {
            try {
                trial.run(seed);
            } catch (AssertionError e) {
                String message = String.valueOf(e.getMessage());
                Optional<String> symptom =
                        symptoms.stream().filter(message::contains).findFirst();
                if (symptom.isPresent()) {
                    return new Caught(seed, symptom.get());
                }
                others.add(message);
            }
        }
        throw new AssertionError("the mistake " + name() + " was not found in " + seedsMax + " seeds by any of "
                + symptoms + ", but this: " + others);
    }
}
