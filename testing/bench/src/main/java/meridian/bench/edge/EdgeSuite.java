package meridian.bench.edge;

import static meridian.bench.report.Measure.Quantity.CPU_MICROS;
import static meridian.bench.report.Measure.Quantity.KILOBYTES;
import static meridian.bench.report.Measure.Quantity.OPERATIONS_PER_SECOND;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.edge.HttpWorkload.Kind;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/**
 * The gateway measurements: CPU time per request at a fixed rate, and maximum throughput.
 *
 * @param rate small requests per second
 * @param doors this gateway's listeners; measures that need others are skipped
 */
record EdgeSuite(double rate, List<ListenerKind> doors, H2load.Tool tool, Ticker ticker) implements Suite {
    /** A large response is the size of a thousand small ones, and costs as much as some dozens. */
    private static final int SMALL_PER_LARGE = 25;

    private static final int IDLE = 5_000;
    private static final double AS_MANY_AS_POSSIBLE = 0;

    EdgeSuite {
        doors = List.copyOf(doors);
    }

    @Override
    public Protocol protocol() {
        return new EdgeProtocol(ticker);
    }

    /**
     * No maximum rate of large responses, which the origin and the load generator would limit; and none of new
     * connections, which h2load only opens at a given rate.
     */
    @Override
    public List<Workload> workloads() {
        Measure keepAlive = new Measure(
                "http1-1k",
                CPU_MICROS,
                new Goal.RatioAtMost(1.1),
                Map.of(SpringGateway.NAME, new Goal.RatioAtMost(0.4)));
        return Stream.of(
                        new HttpWorkload(keepAlive, Kind.KEEP_ALIVE, rate, tool),
                        greatest("http1-1k-max", Kind.KEEP_ALIVE),
                        paced("tls-1k", Kind.TLS, new Goal.None()),
                        greatest("tls-1k-max", Kind.TLS),
                        paced("reconnect-1k", Kind.RECONNECT, new Goal.None()),
                        paced("http2-1k", Kind.HTTP2, new Goal.RatioAtMost(1.3)),
                        greatest("http2-1k-max", Kind.HTTP2),
                        paced("grpc", Kind.GRPC, new Goal.None()),
                        greatest("grpc-max", Kind.GRPC),
                        new HttpWorkload(
                                new Measure("stream-1m", CPU_MICROS, new Goal.RatioAtMost(1.3)),
                                Kind.STREAM,
                                rate / SMALL_PER_LARGE,
                                tool))
                .filter(workload -> doors.contains(workload.kind().door()))
                .<Workload>map(workload -> workload)
                .toList();
    }

    private HttpWorkload paced(String name, Kind kind, Goal goal) {
        return new HttpWorkload(new Measure(name, CPU_MICROS, goal), kind, rate, tool);
    }

    private HttpWorkload greatest(String name, Kind kind) {
        return new HttpWorkload(
                new Measure(name, OPERATIONS_PER_SECOND, new Goal.None()), kind, AS_MANY_AS_POSSIBLE, tool);
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.of(
                new IdleConnections(new Measure("idle-connection", KILOBYTES, new Goal.None()), IDLE / 10, IDLE));
    }

    /** The origin has its files. */
    @Override
    public void fill(List<Address> endpoints) {}

    @Override
    public boolean staysUp() {
        return true;
    }

    @Override
    public Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("clients talk to", "the gateway, which has a core of its own");
        facts.put("on the other core", "the origin (nginx) and the load (h2load)");
        facts.put(
                "rate",
                String.format(Locale.ROOT, "%,.0f requests a second, %,.0f of 1 MiB", rate, rate / SMALL_PER_LARGE));
        return facts;
    }

    @Override
    public String arrivals() {
        return "Where CPU is compared, requests are sent at a fixed rate by clients with staggered starts; a client whose last response is late sends the next request late, and that wait is not in the latency. Where requests per second are compared, clients run in a closed loop.";
    }
}
