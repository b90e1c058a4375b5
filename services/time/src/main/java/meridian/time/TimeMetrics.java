package meridian.time;

import java.time.Duration;
import java.util.function.ToDoubleFunction;
import meridian.server.MetricSource;
import meridian.server.Metrics;

/** Prometheus metrics of time synchronisation. */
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
                        "1 while the time sources agree",
                        now -> now.now().state() == Now.State.SYNCHRONISED ? 1 : 0)
                .gauge(
                        "meridian.time.sources",
                        "Time servers that are polled",
                        now -> now.sources().size())
                .gauge(
                        "meridian.time.sources.agreeing",
                        "Servers that agree on the time",
                        now -> now.sources().stream()
                                .filter(source -> source.mark().agrees())
                                .count())
                .gauge(
                        "meridian.time.sources.lying",
                        "Falsetickers: servers that contradict the majority",
                        now -> now.sources().stream()
                                .filter(source -> source.mark() == TimeStatus.Mark.LIES)
                                .count())
                .gauge("meridian.time.rate.ppm", "Frequency error of the machine's clock", TimeStatus::ratePpm)
                .gauge(
                        "meridian.time.outvoted",
                        "1 while the machine's clock is so far from those of most nodes that it is not followed",
                        now -> now.outvoted() ? 1 : 0)
                .gauge(
                        "meridian.time.nodes.apart",
                        "Other nodes whose machine clocks disagree with the majority",
                        now -> now.peers().stream()
                                .filter(peer -> !peer.agrees())
                                .count());
        if (time.status().served().isPresent()) {
            served(status, "meridian.time.answered", "NTP requests served", TimeStatus.ServerCounts::responded);
            served(
                    status,
                    "meridian.time.refused",
                    "NTP requests refused by the rate limit",
                    TimeStatus.ServerCounts::refused);
            served(
                    status,
                    "meridian.time.dropped",
                    "Packets dropped on the NTP port",
                    TimeStatus.ServerCounts::dropped);
        }
    }

    private static void served(
            MetricSource<TimeStatus> status,
            String name,
            String help,
            ToDoubleFunction<TimeStatus.ServerCounts> value) {
        status.counter(name, help, now -> now.served().map(value::applyAsDouble).orElse(Double.NaN));
    }

    private static double seconds(Duration time) {
        return time.toNanos() / NANOS_PER_SECOND;
    }
}
