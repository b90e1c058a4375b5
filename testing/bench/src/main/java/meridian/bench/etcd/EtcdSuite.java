package meridian.bench.etcd;

import static meridian.bench.report.Measure.Quantity.MEDIAN_MILLIS;
import static meridian.bench.report.Measure.Quantity.OPERATIONS_PER_SECOND;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.ColdStartSuite;
import meridian.bench.Drill;
import meridian.bench.Progress;
import meridian.bench.Protocol;
import meridian.bench.RunningSystem;
import meridian.bench.Workload;
import meridian.bench.etcd.KeyValueWorkload.Kind;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import meridian.bench.report.Window;

/** The key-value measurements of systems with the etcd API. */
public record EtcdSuite(Protocol protocol, KeySpace space, Access access, Progress progress, Ticker ticker)
        implements ColdStartSuite {
    private static final int FILL_IN_FLIGHT = 48;

    @Override
    public List<Workload> workloads() {
        return List.of(
                new KeyValueWorkload(throughput("puts-1000-clients", 2.5), Kind.PUT, 1000, space, access),
                new KeyValueWorkload(throughput("puts-64-clients", 2.0), Kind.PUT, 64, space, access),
                new KeyValueWorkload(
                        new Measure("put-latency-1-client", MEDIAN_MILLIS, new Goal.RatioAtMost(0.9)),
                        Kind.PUT,
                        1,
                        space,
                        access),
                new KeyValueWorkload(
                        throughput("gets-linearizable-64-clients", 4.0), Kind.LINEARIZABLE_GET, 64, space, access),
                new KeyValueWorkload(
                        throughput("gets-serializable-64-clients", 3.0), Kind.SERIALIZABLE_GET, 64, space, access));
    }

    @Override
    public List<Workload> coldWorkloads() {
        return List.of(
                new KeyValueWorkload(throughput("cold-puts-1000-clients", 1.0), Kind.PUT, 1000, space, access),
                new KeyValueWorkload(throughput("cold-puts-64-clients", 1.0), Kind.PUT, 64, space, access));
    }

    private static Measure throughput(String name, double atLeast) {
        return new Measure(name, OPERATIONS_PER_SECOND, new Goal.RatioAtLeast(atLeast));
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }

    @Override
    public Window measureFill(List<Address> endpoints) {
        return measureFill(endpoints, Optional::empty);
    }

    @Override
    public Window measureFill(RunningSystem system) {
        return measureFill(system.endpoints(), system::ownerSecret);
    }

    /** Access control comes last, so that the same load fills every store. */
    private Window measureFill(List<Address> endpoints, Supplier<Optional<String>> ownerSecret) {
        Load.Outcome outcome = new Load(endpoints, space, FILL_IN_FLIGHT, progress, ticker).write();
        progress.print("filled with %,d keys at %,.0f keys/s", outcome.keys(), outcome.keysPerSecond());
        if (access == Access.CONTROLLED) {
            AccessControl.turnOn(endpoints, ownerSecret.get());
        }
        return outcome.requests();
    }

    @Override
    public Map<String, String> facts() {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("keys", space.keys() + " with values of " + space.valueBytes() + " bytes, picked evenly");
        facts.put(
                "cold",
                "the fill (transactions of up to 100 puts), the first " + FIRST_LOAD_LENGTH.toSeconds()
                        + " s of the warm-up, and the windows that follow them");
        if (access == Access.CONTROLLED) {
            facts.put("access control", "on; the clients send a token of root");
        }
        return facts;
    }
}
