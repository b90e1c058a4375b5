package meridian.edge.route;

import com.google.re2j.Pattern;
import java.util.List;
import java.util.Optional;
import meridian.server.Regexes;

/**
 * Matcher for a header or parameter value: {@code *} for anything, {@code ~} and a regular expression for the whole
 * value, or the exact value.
 */
record ValueRule(String text, Optional<Pattern> regex) {
    private static final String ANY = "*";

    static ValueRule parse(String text) {
        if (!text.startsWith("~")) {
            return new ValueRule(text, Optional.empty());
        }
        try {
            return new ValueRule(text, Optional.of(Regexes.compile(text.substring(1))));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' is not a regular expression: " + e.getMessage(), e);
        }
    }

    /** Patterns have identity equality, so their texts are compared. */
    @Override
    public boolean equals(Object other) {
        return other instanceof ValueRule rule && text.equals(rule.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    boolean fitsOne(List<String> values) {
        for (int i = 0; i < values.size(); i++) {
            if (fits(values.get(i))) {
                return true;
            }
        }
        return false;
    }

    private boolean fits(String value) {
        return regex.isPresent() ? regex.get().matcher(value).matches() : text.equals(ANY) || text.equals(value);
    }

    boolean covers(ValueRule other) {
        return text.equals(ANY) || equals(other);
    }
}
