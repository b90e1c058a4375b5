package meridian.server;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** What the process takes of the machine, by the names that Prometheus' own clients give it. */
final class ProcessMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double NANOS_PER_SECOND = 1e9;

    private ProcessMetrics() {}

    static void bind(Metrics metrics) {
        if (!(ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)) {
            return;
        }
        double started = ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND;
        MetricSource<OperatingSystemMXBean> observed = metrics.observe(() -> system)
                .gauge("process.start.time.seconds", "When the process started, in seconds since 1970", _ -> started)
                .counter(
                        "process.cpu.seconds",
                        "Processor time that the process has used",
                        now -> now.getProcessCpuTime() / NANOS_PER_SECOND)
                .gauge(
                        "system.cpus",
                        "Processors that the process may use",
                        OperatingSystemMXBean::getAvailableProcessors)
                .gauge(
                        "system.cpu.usage",
                        "Share of all processors that was busy since the scrape before, from 0 to 1",
                        OperatingSystemMXBean::getCpuLoad)
                .gauge(
                        "system.load.average.1m",
                        "Tasks that ran or waited for a processor, on average over a minute",
                        OperatingSystemMXBean::getSystemLoadAverage);
        if (system instanceof UnixOperatingSystemMXBean unix) {
            observed.gauge(
                            "process.open.fds",
                            "Files and connections that the process has open",
                            _ -> unix.getOpenFileDescriptorCount())
                    .gauge(
                            "process.max.fds",
                            "Files and connections that the process may have open",
                            _ -> unix.getMaxFileDescriptorCount());
        }
    }
}
