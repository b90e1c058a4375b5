package meridian.component;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.server.Json;

/**
 * A problem that {@code meridian doctor} and the console report.
 *
 * @param component the affected component; the console fills in this and {@code page} for a component's problems
 * @param title one sentence that states the fault
 * @param text the impact and the remedy
 * @param page the related console page
 */
public record Problem(
        Severity severity, String component, String title, String text, Optional<Remedy> remedy, String page) {
    /** The severities are ordered from most to least severe. */
    public enum Severity {
        /** Something does not work, or is about to be lost. */
        CRITICAL("bad"),
        WARNING("look"),
        /** A trial cluster can ignore it. Only {@code doctor} shows it, and only if all nodes report it. */
        ADVICE("advice");

        private final String label;

        Severity(String label) {
            this.label = label;
        }

        /** Returns its name in JSON. */
        public String label() {
            return label;
        }
    }

    /** @param note where to run the command, and what it does */
    public record Remedy(String command, String note) {}

    public static Problem critical(String title, String text) {
        return new Problem(Severity.CRITICAL, "", title, text, Optional.empty(), "");
    }

    public static Problem warning(String title, String text) {
        return new Problem(Severity.WARNING, "", title, text, Optional.empty(), "");
    }

    public static Problem advice(String title, String text) {
        return new Problem(Severity.ADVICE, "", title, text, Optional.empty(), "");
    }

    public Problem about(String newComponent, String newPage) {
        return new Problem(severity, newComponent, title, text, remedy, newPage);
    }

    public Problem with(String command, String note) {
        return new Problem(severity, component, title, text, Optional.of(new Remedy(command, note)), page);
    }

    /** Returns advice once a count has reached four fifths of its limit. */
    public static Optional<Problem> nearLimit(String subject, long count, long limit, String things, String remedy) {
        return Optional.of(advice(subject + " has " + count + " of at most " + limit + " " + things, remedy))
                .filter(_ -> count > 0 && 5 * count >= 4 * limit);
    }

    public boolean isAdvice() {
        return severity == Severity.ADVICE;
    }

    public ObjectNode toJson() {
        ObjectNode json = Json.object()
                .put("severity", severity.label)
                .put("component", component)
                .put("title", title)
                .put("text", text)
                .put("page", page);
        remedy.ifPresent(found -> json.put("command", found.command).put("commandNote", found.note));
        return json;
    }

    public static Problem parse(JsonNode json) {
        return new Problem(
                Stream.of(Severity.values())
                        .filter(each -> each.label.equals(json.path("severity").asText()))
                        .findFirst()
                        .orElse(Severity.WARNING),
                json.path("component").asText(),
                json.path("title").asText(),
                json.path("text").asText(),
                Optional.of(new Remedy(
                                json.path("command").asText(),
                                json.path("commandNote").asText()))
                        .filter(remedy -> !remedy.command.isEmpty()),
                json.path("page").asText());
    }
}
