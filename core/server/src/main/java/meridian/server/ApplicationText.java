package meridian.server;

import org.jspecify.annotations.Nullable;

/**
 * Text that may quote an application's data: the output of its processes, the errors of its pipelines, or the arguments
 * of its commands. A residency applies to it, so it must not reach the system state, which all nodes store, nor a log.
 *
 * <p>It can be a field of a call between nodes or to a worker, where it is a JSON string. A row of the system state
 * refuses it, and {@link #toString} does not show it, so neither does a log or the message of an exception.
 */
public final class ApplicationText {
    public static final ApplicationText EMPTY = new ApplicationText("");

    private final String text;

    private ApplicationText(String text) {
        this.text = text;
    }

    public static ApplicationText of(String text) {
        return new ApplicationText(text);
    }

    public boolean isEmpty() {
        return text.isEmpty();
    }

    /** Returns the text with the node's own words around it. */
    public ApplicationText between(String before, String after) {
        return new ApplicationText(before + text + after);
    }

    /**
     * Returns the text, for a destination that its residency allows. For a response to a client, use {@code
     * Residencies.show} instead.
     */
    public String reveal() {
        return text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ApplicationText that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return "(text of an application)";
    }
}
