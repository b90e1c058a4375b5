package meridian.component;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** What the failure of a region does to a resource. */
public record Impact(Availability availability, Loss loss, List<String> reasons) {
    public static final Impact NONE = new Impact(Availability.CONTINUES, Loss.NONE, List.of());

    /** For clients in the other regions, from best to worst. */
    public enum Availability {
        /** Possibly after an automatic failover. */
        CONTINUES,
        UNKNOWN,
        /** Reads or writes fail, for all of it or for a part. */
        STOPS
    }

    /** The acknowledged data that can be lost if the region never returns, from best to worst. */
    public enum Loss {
        NONE,
        RECENT_WRITES,
        UNKNOWN,
        /** Data of any age. */
        DATA
    }

    public static Impact stops(String reason) {
        return new Impact(Availability.STOPS, Loss.NONE, List.of(reason));
    }

    public static Impact loses(Loss loss, String reason) {
        return new Impact(Availability.CONTINUES, loss, List.of(reason));
    }

    public static Impact unknown(String reason) {
        return new Impact(Availability.UNKNOWN, Loss.UNKNOWN, List.of(reason));
    }

    public static Impact worst(Stream<Impact> parts) {
        return parts.reduce(NONE, Impact::and);
    }

    public Impact with(Loss newLoss) {
        return new Impact(availability, newLoss, reasons);
    }

    public Impact when(boolean condition) {
        return condition ? this : NONE;
    }

    /** The worse availability and the worse loss, with the reasons of both. */
    public Impact and(Impact other) {
        return new Impact(
                Collections.max(List.of(availability, other.availability)),
                Collections.max(List.of(loss, other.loss)),
                Stream.concat(reasons.stream(), other.reasons.stream())
                        .distinct()
                        .toList());
    }

    public boolean isNone() {
        return availability == Availability.CONTINUES && loss == Loss.NONE;
    }
}
