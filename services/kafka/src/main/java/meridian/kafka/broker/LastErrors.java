package meridian.kafka.broker;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;

/** Keeps the last errors that a broker has logged. When Kafka halts, its very last line rarely has the cause. */
public final class LastErrors {
    private static final int LINES_MAX = 5;
    private static final int LINE_LENGTH_MAX = 300;
    private static final Pattern PARTITION = Pattern.compile("[\\w.-]+-\\d+\\b");

    private final Deque<String> lines = new ArrayDeque<>();
    private boolean isInError;

    /** Takes each line of the broker's log, and keeps the messages of errors and of their exceptions. */
    public synchronized void add(String line) {
        isInError = line.startsWith("ERROR: ") || (isInError && !line.startsWith("WARN: "));
        String text =
                line.substring(0, Math.min(line.length(), LINE_LENGTH_MAX)).replaceFirst("^ERROR: ", "");
        if (isInError && !line.isBlank() && !line.startsWith("\t") && !lines.contains(text)) {
            lines.addLast(text);
            if (lines.size() > LINES_MAX) {
                lines.removeFirst();
            }
        }
    }

    public synchronized void clear() {
        lines.clear();
    }

    /** Returns an empty text if there were no errors. */
    public synchronized String describe(boolean showsNames) {
        String text = String.join("; ", lines);
        return showsNames ? text : PARTITION.matcher(text).replaceAll("...");
    }
}
