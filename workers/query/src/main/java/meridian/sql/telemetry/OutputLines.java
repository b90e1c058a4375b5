package meridian.sql.telemetry;

import io.opentelemetry.proto.logs.v1.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import meridian.telemetry.api.Searches;

/** Joins the lines of a process's output that belong together, such as a message and its stack trace. */
final class OutputLines {
    private static final String TRACEBACK = "Traceback (most recent call last):";
    private static final String GO_PANIC = "panic: ";

    /** These lines follow the message of a warning or an error. */
    private static final Pattern EXCEPTION = Pattern.compile(
            "[\\w.$]*(Exception|Error)(:| \\[|$)|Caused by: |During handling of the above |The above exception was ");

    private static final Pattern FRAME = Pattern.compile("\\s+(at \\S|File \"|from \\S+:\\d)");

    private final LogRecord first;
    private final StringBuilder text;
    private final int severity;
    private final boolean isPanic;
    private boolean hasFrames;

    /** Python names the exception after its frames. */
    private boolean awaitsException;

    private OutputLines(LogRecord first) {
        String line = first.getBody().getStringValue();
        this.first = first;
        this.text = new StringBuilder(line);
        this.severity = LogRows.severityIn(Values.name(line));
        this.isPanic = line.startsWith(GO_PANIC);
        this.awaitsException = line.equals(TRACEBACK);
    }

    /** @param lines of one process, in their order. Those that have a level are complete records already */
    static List<LogRecord> join(List<LogRecord> lines) {
        List<LogRecord> records = new ArrayList<>();
        for (int next = 0; next < lines.size(); ) {
            OutputLines current = new OutputLines(lines.get(next++));
            while (next < lines.size() && current.take(lines.get(next))) {
                next++;
            }
            records.add(current.toRecord());
        }
        return records;
    }

    private boolean take(LogRecord next) {
        String line = next.getBody().getStringValue();
        if (!first.getSeverityText().isEmpty()
                || !next.getSeverityText().isEmpty()
                || text.length() + line.length() >= Values.TEXT_LENGTH_MAX
                || !continuesWith(line)) {
            return false;
        }
        text.append('\n').append(line);
        hasFrames |= FRAME.matcher(line).lookingAt();
        awaitsException = line.equals(TRACEBACK) || (awaitsException && isIndented(line));
        return true;
    }

    private boolean continuesWith(String line) {
        // The node's own lines, such as the exit code, begin with two hyphens.
        if (line.startsWith("-- ")) {
            return false;
        }
        if (isIndented(line) || awaitsException || isPanic) {
            return true;
        }
        boolean isFailure = hasFrames || severity >= Searches.Level.WARN.number();
        return isFailure
                && (line.isEmpty()
                        || line.equals(TRACEBACK)
                        || EXCEPTION.matcher(line).lookingAt());
    }

    private static boolean isIndented(String line) {
        return line.startsWith(" ") || line.startsWith("\t");
    }

    /** A stack trace without a level is an error. */
    private LogRecord toRecord() {
        if (!first.getBody().hasStringValue()) {
            return first;
        }
        LogRecord.Builder record = first.toBuilder();
        record.getBodyBuilder().setStringValue(text.toString().stripTrailing());
        if (severity == 0 && first.getSeverityText().isEmpty() && (hasFrames || isPanic)) {
            record.setSeverityText(Searches.Level.ERROR.name());
        }
        return record.build();
    }
}
