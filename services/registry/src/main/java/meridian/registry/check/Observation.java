package meridian.registry.check;

import meridian.registry.catalog.Health;

/** The result of one probe by one node. */
public record Observation(Certainty certainty, Health status, String output) {
    public static final Observation NONE = new Observation(Certainty.UNKNOWN, Health.CRITICAL, "");

    public enum Certainty {
        /** The instance or its machine has responded. */
        CONCLUSIVE,
        /** No response, which may be the fault of the network. */
        UNREACHABLE,
        /** The observer itself was paused, overloaded or unreachable. */
        UNKNOWN
    }

    public static Observation of(Health status, String output) {
        return new Observation(Certainty.CONCLUSIVE, status, output);
    }

    public static Observation unreachable(String output) {
        return new Observation(Certainty.UNREACHABLE, Health.CRITICAL, output);
    }
}
