package meridian.pipeline;

import java.util.List;
import java.util.Map;
import meridian.server.ApplicationText;

/**
 * What a worker reports. A <i>part</i> is a source or a sink, named as in {@code sources.orders}.
 *
 * @param running whether the job runs and, unless it is a batch job, has completed a checkpoint
 * @param values by part, then by one of the names below
 * @param errors the last one of each part
 */
public record Progress(boolean running, Map<String, Map<String, Long>> values, Map<String, PartError> errors) {
    public static final Progress NONE = new Progress(false, Map.of(), Map.of());

    public static final String RECORDS = "records";
    public static final String RATE = "rate";
    public static final String LAG = "lag";
    public static final String WATERMARK = "watermark";
    /** In percent of the time. */
    public static final String BACK_PRESSURE = "backPressure";

    /** The percentage of the time for which its busiest task is not idle. */
    public static final String BUSY = "busy";

    /** The seconds for which a source has neither delivered records nor shown that it has none; 0 unless that is long. */
    public static final String STALLED = "stalled";

    public static final String LATE = "late";
    public static final String DUPLICATES = "duplicates";
    /** Followed by the rule. */
    public static final String REJECTED = "rejected ";

    /** @param current whether the part still fails */
    public record PartError(ApplicationText message, long millis, boolean current) {}

    public boolean isDegraded() {
        return errors.values().stream().anyMatch(PartError::current);
    }

    public List<String> stalledParts() {
        return values.entrySet().stream()
                .filter(part -> part.getValue().getOrDefault(STALLED, 0L) > 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    public static String source(String name) {
        return "sources." + name;
    }

    public static String sink(String name) {
        return "sinks." + name;
    }

    public static String lookup(String name) {
        return "lookups." + name;
    }
}
