package meridian.deploy.rollout;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import meridian.base.Formats;
import meridian.component.GatewayLoad.Responses;

/** Compares the responses of a service's new instances with those of its old ones, as the gateways count them. */
final class ErrorRates {
    private static final int ERRORS_MIN = 5;
    private static final double DIFFERENCE_MIN = 0.05;

    /** It is high because the test is repeated several times a second. */
    private static final double Z_SCORE_MIN = 4;

    /** Old instances with fewer responses are assumed to have had this many, and no further errors. */
    private static final int OLD_RESPONSES_MIN = 20;

    private final Map<String, Responses> last = new HashMap<>();
    private Responses oldInTotal = Responses.NONE;
    private Responses oldDuringRollout = Responses.NONE;
    private Responses ofNew = Responses.NONE;

    enum Verdict {
        /** The new instances do no worse, or there is nothing to compare. */
        FINE,
        /** They do worse, but that may be chance. */
        UNCERTAIN,
        WORSE
    }

    /**
     * @param source an instance and a gateway
     * @param total since that gateway has known the instance
     */
    void record(String source, boolean isNew, Responses total) {
        Responses before = last.put(source, total);
        Responses added = before == null || total.count() < before.count() || total.errors() < before.errors()
                ? total
                : total.minus(before);
        if (isNew) {
            ofNew = ofNew.plus(added);
        } else {
            oldInTotal = oldInTotal.plus(added);
            oldDuringRollout = oldDuringRollout.plus(before == null ? Responses.NONE : added);
        }
    }

    /** An outage during the rollout, which both versions suffer, is not the fault of the new one. */
    private Responses baseline() {
        return Stream.of(oldInTotal, oldDuringRollout)
                .map(each -> new Responses(Math.max(each.count(), OLD_RESPONSES_MIN), each.errors(), 0))
                .max(Comparator.comparingDouble(Responses::errorRate))
                .orElseThrow();
    }

    /** Applies the z-test for two proportions. */
    Verdict verdict() {
        Responses old = baseline();
        double difference = ofNew.errorRate() - old.errorRate();
        if (difference < DIFFERENCE_MIN) {
            return Verdict.FINE;
        }
        double pooled = ofNew.plus(old).errorRate();
        double z = difference / Math.sqrt(pooled * (1 - pooled) * (1.0 / ofNew.count() + 1.0 / old.count()));
        return ofNew.errors() >= ERRORS_MIN && z >= Z_SCORE_MIN ? Verdict.WORSE : Verdict.UNCERTAIN;
    }

    String describe() {
        return ofNew.errors() + " of " + ofNew.count() + " responses of its new instances were errors ("
                + Formats.percent(ofNew.errorRate()) + "), and "
                + Formats.percent(baseline().errorRate()) + " of the old ones";
    }
}
