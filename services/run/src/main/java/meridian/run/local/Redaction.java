package meridian.run.local;

import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.server.Supervisor;

/** Hides secrets in the output of a process. It does not recognize one that the process has encoded. */
final class Redaction implements UnaryOperator<String> {
    private static final String MASK = "***";

    /** Shorter texts occur by chance. */
    private static final int LENGTH_MIN = 6;

    /** The longest first, since one may contain another. */
    private final List<String> texts;

    Redaction(Stream<String> secrets) {
        this.texts = secrets.flatMap(String::lines)
                .map(String::strip)
                .filter(text -> text.length() >= LENGTH_MIN)
                .sorted(Comparator.comparingInt(text -> -text.length()))
                .toList();
    }

    @Override
    public String apply(String line) {
        String result = line;
        for (String text : texts) {
            result = result.replace(text, MASK);
            if (line.length() == Supervisor.LOG_LINE_LENGTH_MAX) {
                result = withoutBeginningOf(text, result);
            }
        }
        return result;
    }

    /** A long line is cut off, perhaps within a secret. */
    private static String withoutBeginningOf(String text, String line) {
        String beginning = text.substring(0, LENGTH_MIN);
        for (int at = line.indexOf(beginning); at >= 0; at = line.indexOf(beginning, at + 1)) {
            if (text.regionMatches(0, line, at, line.length() - at)) {
                return line.substring(0, at) + MASK;
            }
        }
        return line;
    }
}
