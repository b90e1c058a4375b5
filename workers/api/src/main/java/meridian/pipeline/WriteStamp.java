package meridian.pipeline;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Tells when a pipeline wrote a message or a file. It is in a header of the message, or in the name of the file. A restore uses it to
 * leave out what was written after the checkpoint in the backup.
 *
 * @param writer see {@link WorkerApi.Attempt#writer}
 * @param sequence for a sink, the last checkpoint before the write; for a staged source, the number of earlier commits in this attempt
 */
public record WriteStamp(String writer, long attempt, long sequence) {
    public static final String HEADER = "meridian-flow";

    private static final Pattern FORMAT = Pattern.compile("([0-9a-f]{16})_(\\d{1,18})_(\\d{1,18})");

    /** Finds the last stamp in the value of a header or in the key of an object. */
    public static Optional<WriteStamp> find(String text) {
        return FORMAT.matcher(text)
                .results()
                .reduce((_, last) -> last)
                .map(found ->
                        new WriteStamp(found.group(1), Long.parseLong(found.group(2)), Long.parseLong(found.group(3))));
    }

    /** Returns false for the stamp of another writer. */
    public boolean isAtOrAfter(WriteStamp other) {
        return writer.equals(other.writer)
                && (attempt == other.attempt ? sequence >= other.sequence : attempt > other.attempt);
    }

    public WriteStamp next() {
        return new WriteStamp(writer, attempt, sequence + 1);
    }

    public String text() {
        return writer + "_" + attempt + "_" + sequence;
    }
}
