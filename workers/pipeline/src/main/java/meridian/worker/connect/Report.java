package meridian.worker.connect;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import meridian.base.Machine;
import meridian.pipeline.Progress;
import meridian.server.ApplicationText;

/** The values and the last errors of the connectors in one process or task. */
public final class Report {
    private final Map<String, Map<String, Long>> values = new ConcurrentSkipListMap<>();
    private final Map<String, Progress.PartError> errors = new ConcurrentSkipListMap<>();

    void set(String part, String name, long value) {
        valuesOf(part).put(name, value);
    }

    private Map<String, Long> valuesOf(String part) {
        return values.computeIfAbsent(part, _ -> new ConcurrentSkipListMap<>());
    }

    void failed(String part, String error) {
        errors.put(
                part,
                new Progress.PartError(
                        ApplicationText.of(error), Machine.clock().unixMillis(), true));
    }

    void recovered(String part) {
        errors.computeIfPresent(part, (_, last) -> new Progress.PartError(last.message(), last.millis(), false));
    }

    /** Takes over the sums of the values of parallel tasks. A part fails while it does in any of them. */
    public void update(List<Progress> tasks) {
        Report sum = new Report();
        for (Progress task : tasks) {
            task.values()
                    .forEach((part, each) ->
                            each.forEach((name, value) -> sum.valuesOf(part).merge(name, value, Long::sum)));
            task.errors()
                    .forEach((part, error) ->
                            sum.errors.merge(part, error, (one, other) -> one.current() ? one : other));
        }
        sum.values.forEach((part, each) -> valuesOf(part).putAll(each));
        errors.putAll(sum.errors);
    }

    /** The maps of the result are those of this report. */
    public Progress progress(boolean running) {
        return new Progress(running, values, errors);
    }
}
