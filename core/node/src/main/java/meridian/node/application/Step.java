package meridian.node.application;

import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One step of a run of {@code apply} or {@code app delete}.
 *
 * @param failed turns the message of an error into a sentence
 * @param action receives the consumer of what it is waiting for, and returns a result for the user, or an empty text
 */
record Step(String done, UnaryOperator<String> failed, Function<Consumer<String>, String> action) {
    static final String CONTINUE = " Run the command again to continue.";

    static Step note(String text) {
        return new Step(text, UnaryOperator.identity(), _ -> "");
    }

    static Step of(ApplicationApi.Verb verb, String label, Consumer<Consumer<String>> work) {
        return new Step(
                verb.word() + "d " + label + ".",
                error -> "Failed to " + verb.word().toLowerCase(Locale.ROOT) + " " + label + ": " + error + CONTINUE,
                waits -> {
                    work.accept(waits);
                    return "";
                });
    }
}
