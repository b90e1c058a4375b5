package meridian.time;

import java.time.Duration;
import java.util.function.ToDoubleFunction;
import meridian.server.Metrics;
import meridian.server.MetricSource;

/** What Prometheus is told about the time. */
final class TimeMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private TimeMetrics() {}

    static void bind(Metrics metrics, Timekeeper time) {
        MetricSource<TimeStatus> status = metrics.observe(time::status)
                .gauge(
                        "meridian.time.bound.seconds",
                        "Bound of the node's clock error; NaN while unknown",
                        now -> now.now().bound().map(TimeMetrics::seconds).orElse(Double.NaN))
                .gauge(
                        "meridian.time.synchronised",
                        "1 while servers agree on the time",
                        now -> now.now().state() == Now.State.SYNCHRONISED ? 1 : 0)
                .gauge(
                        "meridian.time.sources",
                        "Servers that are asked for the time",
                        now -> now.sources().size())
                .gauge(
                        "meridian.time.sources.agreeing",
                        "Servers that agree on the time",
                        now -> now.sources().stream()
                                .filter(source -> source.mark().agrees())
                                .count())
                .gauge(
                        "meridian.time.sources.lying",
                        "Servers whose time cannot be true if that of the others is",
                        now -> now.sources().stream()
                                .filter(source -> source.mark() == TimeStatus.Mark.LIES)
                                .count())
                .gauge("meridian.time.rate.ppm", "How wrong the machine's clock runs by itself", TimeStatus::ratePpm)
                .gauge(
                        "meridian.time.outvoted",
                        "1 while the machine's clock is so far from those of most nodes that it is not followed",
                        now -> now.outvoted() ? 1 : 0)
                .gauge(
                        "meridian.time.nodes.apart",
                        "Other nodes whose machines' clocks are not with those of most nodes",
                        now -> now.peers().stream()
                                .filter(peer -> !peer.agrees())
                                .count());
        if (time.status().served().isPresent()) {
            served(
                    status,
                    "meridian.time.answered",
                    "Questions for the time that were answered",
                    TimeStatus.ServerCounts::answered);
            served(
                    status,
                    "meridian.time.refused",
                    "Clients told to ask for the time less often",
                    TimeStatus.ServerCounts::refused);
            served(
                    status,
                    "meridian.time.dropped",
                    "Packets on the port for the time without an answer",
                    TimeStatus.ServerCounts::dropped);
        }
    }

    private static void served(
            MetricSource<TimeStatus> status, String name, String help, ToDoubleFunction<TimeStatus.ServerCounts> value) {
        status.counter(name, help, now -> now.served().map(value::applyAsDouble).orElse(Double.NaN));
    }

    private static double seconds(Duration time) {
        return time.toNanos() / NANOS_PER_SECOND;
    }
}
