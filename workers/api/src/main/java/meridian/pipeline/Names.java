package meridian.pipeline;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Bytes;
import meridian.base.Hashes;

/**
 * The names of a pipeline's internal topics, groups and transactions.
 *
 * @param epoch the attempt with which the pipeline last began without state
 */
public record Names(String pipeline, long epoch) {
    private static final int DIGEST_BYTES = 6;

    /** For the names that do not depend on an epoch. */
    public static Names of(String pipeline) {
        return new Names(pipeline, 0);
    }

    public String prefix() {
        return "meridian-flow." + pipeline + ".";
    }

    public String stagingPrefix() {
        return prefix() + "staging.";
    }

    /** The topic that Flink reads; none for files. */
    public Optional<String> topic(String source, Input input) {
        return switch (input) {
            case Input.Topic topic -> Optional.of(topic.name());
            case Input.Webhook _ -> Optional.of(webhook(source));
            case Input.Staged staged -> Optional.of(staging(source, staged));
            case Input.Files _ -> Optional.empty();
        };
    }

    public String webhook(String source) {
        return prefix() + "webhook." + source;
    }

    public String staging(String source, Input.Staged input) {
        return stagingPrefix() + source + "." + digest(epoch + " from " + input.describe());
    }

    public String staging(String sink, Output.Staged output) {
        return stagingPrefix() + sink + "." + digest(epoch + " to " + output.describe());
    }

    /** The compacted topic with the position of a staged source. */
    public static String position(String stagingTopic) {
        return stagingTopic + ".position";
    }

    /** The prefix of the marks that have a staged source's position after a restore, until the source commits a new one. */
    public static String restoredPosition(String stagingTopic) {
        return position(stagingTopic) + "/";
    }

    /** Returns the mark that has the delivered offset of a staged sink's partition, and the number of its rejected rows. */
    public static String delivered(String stagingTopic, int partition) {
        return stagingTopic + "/" + partition;
    }

    public String rejects() {
        return prefix() + "rejects";
    }

    /** Only for measuring lag: the offsets that count are in the checkpoints. */
    public String group(String source) {
        return prefix() + source;
    }

    /** Attempts share no transactional id, so a former one cannot fence the current one. */
    public String transactionalPrefix(long attempt) {
        return prefix() + attempt + ".";
    }

    /** Whether it is the transactional id of a sink in an earlier attempt. */
    public boolean precedes(String transactionalId, long attempt) {
        Matcher id = Pattern.compile(Pattern.quote(prefix()) + "(\\d{1,18})\\.").matcher(transactionalId);
        return id.lookingAt() && Long.parseLong(id.group(1)) < attempt;
    }

    public static String digest(String text) {
        return HexFormat.of().formatHex(Hashes.sha256().digest(Bytes.utf8(text).array()), 0, DIGEST_BYTES);
    }
}
