package meridian.server;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Process resource metrics, with the names that Prometheus' own clients use. */
final class ProcessMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;

    private ProcessMetrics() {}

    static void bind(Metrics metrics) {
        metrics.observe(Tasks::unexpectedErrors)
                .counter(
                        "meridian.unexpected.errors",
                        "Exceptions that indicate a bug, and have failed a request or restarted a thread",
                        Long::doubleValue);
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)) {
            return;
        }
        double started = ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND;
        MetricSource<OperatingSystemMXBean> observed = metrics.observe(() -> system)
                .gauge("process.start.time.seconds", "When the process started, in seconds since 1970", _ -> started)
                .counter(
                        "process.cpu.seconds",
                        "CPU time used by the process",
                        now -> now.getProcessCpuTime() / NANOS_PER_SECOND)
                .gauge(
                        "system.cpus",
                        "Processors that the process may use",
                        OperatingSystemMXBean::getAvailableProcessors)
                .gauge(
                        "system.cpu.usage",
                        "Fraction of all processors that was busy since the previous scrape, from 0 to 1",
                        OperatingSystemMXBean::getCpuLoad)
                .gauge(
                        "system.load.average.1m",
                        "One-minute load average",
                        OperatingSystemMXBean::getSystemLoadAverage);
        if (system instanceof UnixOperatingSystemMXBean unix) {
            observed.gauge("process.open.fds", "Open file descriptors", _ -> unix.getOpenFileDescriptorCount())
                    .gauge("process.max.fds", "Maximum open file descriptors", _ -> unix.getMaxFileDescriptorCount());
        }
    }
}
