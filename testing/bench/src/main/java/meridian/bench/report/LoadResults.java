package meridian.bench.report;

import java.util.Locale;
import java.util.Map;
import meridian.bench.process.ProcessUsage;
import meridian.bench.process.ThreadUsage;

/**
 * The results of one window.
 *
 * @param serverMicrosPerOperation CPU time of all nodes, including JIT compiler and garbage collector
 * @param generatorMicrosPerOperation CPU time of the load generator, which shares the machine
 * @param residentMegabytes memory of all nodes at the end of the window
 * @param errors the count of each error text
 * @param threads see {@link ThreadUsage#shares}
 */
public record LoadResults(
        long operations,
        double operationsPerSecond,
        double p50Millis,
        double p99Millis,
        double p999Millis,
        double maxMillis,
        double serverMicrosPerOperation,
        double generatorMicrosPerOperation,
        double residentMegabytes,
        Map<String, Long> errors,
        String threads) {
    public LoadResults {
        errors = Map.copyOf(errors);
    }

    /** The usages are what was spent during the window. */
    public static LoadResults of(Window window, ProcessUsage servers, ThreadUsage threads, ProcessUsage generator) {
        double operations = Math.max(1, window.operations());
        return new LoadResults(
                window.operations(),
                window.operationsPerSecond(),
                window.millisAt(50),
                window.millisAt(99),
                window.millisAt(99.9),
                window.maxMillis(),
                servers.cpuMicros() / operations,
                generator.cpuMicros() / operations,
                servers.residentBytes() / 1e6,
                window.errors(),
                threads.shares());
    }

    String text() {
        String metrics = String.format(
                Locale.ROOT,
                "%,.0f/s, p50 %.2f ms, p99 %.2f ms, %.0f µs CPU per operation, %,.0f MB",
                operationsPerSecond,
                p50Millis,
                p99Millis,
                serverMicrosPerOperation,
                residentMegabytes);
        return errors.isEmpty() ? metrics : metrics + ", ERRORS " + errors;
    }

    long errorCount() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }
}
