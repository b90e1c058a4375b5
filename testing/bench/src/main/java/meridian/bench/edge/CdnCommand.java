package meridian.bench.edge;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.bench.BenchFailure;
import meridian.bench.etcd.EtcdCommand;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cleanup;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import meridian.bench.process.ProcessUsage;
import meridian.bench.report.Spread;
import meridian.bench.report.Table;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code bench cdn}: the gateway's cache next to Varnish and nginx, and across regions. */
@Command(
        name = "cdn",
        description = "Runs HTTP caches in turn on one core, and measures purges and tiers across regions.")
public final class CdnCommand implements Callable<Integer> {
    private static final int ROUNDS = 3;
    private static final int WARM_UP_SECONDS = 45;
    private static final int WINDOW_SECONDS = 5;
    private static final int CONNECTIONS = 50;
    private static final int COLD_CLIENTS = 1_000;
    private static final List<Integer> HIT_SIZES = List.of(1 << 10, 100 << 10);
    private static final int TRACE_OBJECTS = 20_000;
    private static final int TRACE_OBJECT_SIZE = 16 << 10;
    private static final int TRACE_REQUESTS = 40_000;
    private static final double ZIPF_EXPONENT = 0.9;
    private static final int SCAN_LENGTH = 2_500;
    private static final Pattern REQUESTS = Pattern.compile("(\\d+) requests in");

    /** The measurements. */
    enum Part {
        HITS,
        COLD,
        TRACES,
        REGIONS
    }

    @Option(names = "--only", split = ",", description = "run only these parts: hits, cold, traces, regions")
    private List<Part> parts = List.of(Part.values());

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        try (Cleanup cleanup = Cleanup.atExit();
                CdnOrigin origin = new CdnOrigin()) {
            Path folder = Folders.createTemporary(Path.of(System.getProperty("java.io.tmpdir")));
            cleanup.later(() -> Folders.delete(folder));
            if (parts.contains(Part.REGIONS)) {
                print(new CdnRegions(origin, folder, cleanup).measure());
            }
            if (parts.stream().anyMatch(part -> part != Part.REGIONS)) {
                compare(origin, folder, cleanup);
            }
        }
        return 0;
    }

    private void compare(CdnOrigin origin, Path folder, Cleanup cleanup) {
        Cores.leaveOneToTheServer();
        List<CachingProxy> proxies = Stream.<Supplier<CachingProxy>>of(
                        () -> CachingProxy.meridian(EtcdCommand.home(), origin.address(), folder),
                        () -> CachingProxy.varnish(origin.address(), folder),
                        () -> CachingProxy.nginx(origin.address(), folder))
                .map(start -> {
                    CachingProxy proxy = start.get();
                    cleanup.later(proxy::close);
                    return proxy;
                })
                .toList();
        if (parts.contains(Part.HITS)) {
            print(hits(proxies));
        }
        if (parts.contains(Part.COLD)) {
            Table table = new Table("1,000 clients on a cold key", "origin requests");
            proxies.forEach(proxy -> table.add(
                    proxy.name(),
                    Long.toString(
                            origin.requestsDuring(() -> wrk(proxy, "/1024/" + CdnOrigin.SLOW, COLD_CLIENTS, 2)))));
            print(table);
        }
        if (parts.contains(Part.TRACES)) {
            print(traces(origin, proxies.subList(0, 2)));
        }
    }

    private void print(Table table) {
        spec.commandLine().getOut().println(table.text());
    }

    private static Table hits(List<CachingProxy> proxies) {
        Table table = new Table("hits", "CPU µs per hit (min – max)", "meridian / this");
        for (int size : HIT_SIZES) {
            String path = "/" + size + "/hit";
            wrk(proxies.getFirst(), path, CONNECTIONS, WARM_UP_SECONDS);
            Map<CachingProxy, List<Double>> costs = new LinkedHashMap<>();
            for (int round = 0; round < ROUNDS; round++) {
                proxies.forEach(proxy ->
                        costs.computeIfAbsent(proxy, _ -> new ArrayList<>()).add(cpuPerHit(proxy, path)));
            }
            List<Double> own = costs.values().iterator().next();
            costs.forEach((proxy, cost) -> table.add(
                    (size >> 10) + " KiB, " + proxy.name(),
                    Spread.format("%.1f", cost),
                    Spread.format(
                            "%.2f",
                            IntStream.range(0, ROUNDS)
                                    .mapToObj(round -> own.get(round) / cost.get(round))
                                    .toList())));
        }
        return table;
    }

    private static double cpuPerHit(CachingProxy proxy, String path) {
        proxy.get(path);
        ProcessUsage before = proxy.usage();
        long requests = wrk(proxy, path, CONNECTIONS, WINDOW_SECONDS);
        return (double) proxy.usage().since(before).cpuMicros() / requests;
    }

    /** Returns the number of responses. */
    private static long wrk(CachingProxy proxy, String path, int connections, int seconds) {
        String report = ChildProcess.output(
                        List.of(
                                Binaries.installed("wrk", "wrk").toString(),
                                "-t1",
                                "-c" + connections,
                                "-d" + seconds,
                                proxy.url(path)),
                        Duration.ofMinutes(1))
                .collect(Collectors.joining("\n"));
        Matcher requests = REQUESTS.matcher(report);
        if (!requests.find() || report.contains("Non-2xx")) {
            throw new BenchFailure(proxy.name() + " failed requests:\n" + report);
        }
        return Long.parseLong(requests.group(1));
    }

    /** The first quarter of each trace warms the cache up. */
    private static Table traces(CdnOrigin origin, List<CachingProxy> proxies) {
        Table table = new Table("hit rate in " + CachingProxy.MEMORY_MIB + " MiB", "zipf", "zipf with scans");
        for (CachingProxy proxy : proxies) {
            List<String> rates = Stream.of(trace(false), trace(true))
                    .map(trace -> {
                        trace.subList(0, TRACE_REQUESTS / 4).forEach(proxy::get);
                        List<String> measured = trace.subList(TRACE_REQUESTS / 4, TRACE_REQUESTS);
                        long misses = origin.requestsDuring(() -> measured.forEach(proxy::get));
                        return String.format(Locale.ROOT, "%.1f %%", 100 - 100.0 * misses / measured.size());
                    })
                    .toList();
            table.add(proxy.name(), rates.getFirst(), rates.getLast());
        }
        return table;
    }

    /** @param withScans whether a third of the requests are in runs of objects that are never requested again */
    private static List<String> trace(boolean withScans) {
        double[] cumulative = IntStream.rangeClosed(1, TRACE_OBJECTS)
                .mapToDouble(rank -> Math.pow(rank, -ZIPF_EXPONENT))
                .toArray();
        Arrays.parallelPrefix(cumulative, Double::sum);
        Random random = new Random(1);
        return IntStream.range(0, TRACE_REQUESTS)
                .mapToObj(i -> withScans && i / SCAN_LENGTH % 3 == 2
                        ? "scan" + i
                        : "zipf"
                                + Math.abs(Arrays.binarySearch(
                                        cumulative, random.nextDouble(cumulative[TRACE_OBJECTS - 1]))))
                .map(name -> "/" + TRACE_OBJECT_SIZE + "/" + name)
                .toList();
    }
}
