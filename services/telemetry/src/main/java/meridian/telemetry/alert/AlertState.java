package meridian.telemetry.alert;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The stored state of one alert. It changes only when its phase does or a notification was sent, since the store keeps its history.
 *
 * @param sinceMillis when its phase has begun
 * @param startedMillis when it has last begun to fire; with its name this identifies a notification
 * @param summary the condition and the value at that time
 * @param told the receivers that know that it fires
 */
public record AlertState(Phase phase, long sinceMillis, long startedMillis, String summary, Set<String> told) {

    static final AlertState INITIAL = new AlertState(Phase.OK, 0, 0, "", Set.of());

    public enum Phase {
        OK,
        PENDING,
        FIRING
    }

    /** A receiver that has missed the resolution sees one longer alert, with the first start. */
    AlertState next(boolean isViolated, long nowMillis, long pendingMillis, String description) {
        if (!isViolated) {
            return phase == Phase.OK ? this : new AlertState(Phase.OK, nowMillis, startedMillis, summary, told);
        }
        long since = phase == Phase.OK ? nowMillis : sinceMillis;
        if (phase == Phase.FIRING) {
            return this;
        }
        return nowMillis - since < pendingMillis
                ? new AlertState(Phase.PENDING, since, startedMillis, summary, told)
                : new AlertState(
                        Phase.FIRING, nowMillis, told.isEmpty() ? nowMillis : startedMillis, description, told);
    }

    /** Returns the receivers that need a notification, each with whether that is one of firing or of its end. */
    Map<String, Boolean> due(List<String> receivers) {
        List<String> wanted = phase == Phase.FIRING ? receivers : List.of();
        return Stream.concat(wanted.stream(), told.stream())
                .distinct()
                .filter(name -> wanted.contains(name) != told.contains(name))
                .collect(Collectors.toMap(name -> name, wanted::contains));
    }

    AlertState afterSending(String receiver, boolean firing) {
        Set<String> next = new TreeSet<>(told);
        var _ = firing ? next.add(receiver) : next.remove(receiver);
        return new AlertState(phase, sinceMillis, startedMillis, summary, next);
    }
}
