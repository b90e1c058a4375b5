package meridian.edge.service;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/** Outlier detection: finds endpoints that perform worse than the others. */
record OutlierDetector(OutlierConfig config) {
    /** A smaller latency difference causes no ejection, whatever the ratio. */
    private static final double SLOWER_BY_NANOS = 5e6;

    private static final double TIMES_AS_MANY_ERRORS = 2;
    private static final double PERCENT = 100;

    /** @param why a human-readable reason */
    record Suspect(ServiceEndpoint member, double severity, String why) {}

    /** Endpoints with too many consecutive failures; checked at any time. */
    List<Suspect> silent(List<ServiceEndpoint> members) {
        List<Suspect> suspects = new ArrayList<>();
        for (ServiceEndpoint member : members) {
            int inRow = member.stats().unansweredInRow();
            if (!member.isEjected() && inRow >= config.unansweredMax()) {
                suspects.add(
                        new Suspect(member, Double.MAX_VALUE, inRow + " consecutive requests had no usable response"));
            }
        }
        return suspects;
    }

    /** Endpoints that did worse than the others since the last comparison, worst first. */
    List<Suspect> worse(List<ServiceEndpoint> members) {
        List<ServiceEndpoint> judged = members.stream()
                .filter(member -> !member.isEjected() && member.stats().check(config.requestsMin()))
                .toList();
        List<Suspect> suspects = new ArrayList<>();
        for (ServiceEndpoint member : judged) {
            List<EndpointStats> others = members.stream()
                    .filter(other -> other != member && !other.isEjected())
                    .map(ServiceEndpoint::stats)
                    .filter(EndpointStats::isKnown)
                    .toList();
            Suspect suspect = failing(member, others);
            suspect = suspect == null ? slow(member, others) : suspect;
            if (suspect == null) {
                member.behaved();
            } else {
                suspects.add(suspect);
            }
        }
        suspects.sort(Comparator.comparingDouble(Suspect::severity).reversed());
        return suspects;
    }

    /** If all fail, the cause is the requests or a shared dependency. */
    private @Nullable Suspect failing(ServiceEndpoint member, List<EndpointStats> others) {
        double errors = member.stats().errorRate();
        double usual = median(others.stream().mapToDouble(EndpointStats::errorRate));
        boolean isWorse = !others.isEmpty() && errors > TIMES_AS_MANY_ERRORS * usual;
        return isWorse && errors * PERCENT >= config.errorPercent()
                ? new Suspect(member, errors * PERCENT, text("%.0f %% of its requests failed", errors * PERCENT))
                : null;
    }

    private @Nullable Suspect slow(ServiceEndpoint member, List<EndpointStats> others) {
        double nanos = member.stats().meanNanos();
        double usual =
                median(others.stream().mapToDouble(EndpointStats::meanNanos).filter(mean -> mean > 0));
        boolean isSlow = usual > 0 && nanos > config.slowFactor() * usual && nanos - usual > SLOWER_BY_NANOS;
        return isSlow
                ? new Suspect(member, nanos / usual, text("it takes %.1f times as long as the others", nanos / usual))
                : null;
    }

    /** The lower median; 0 if empty. */
    private static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return sorted.length == 0 ? 0 : sorted[(sorted.length - 1) / 2];
    }

    private static String text(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
