package meridian.bench.encryption;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** The throughput workloads of keys and of objects, on one cluster. */
record EncryptionSuite(Suite keys, Suite objects) implements Suite {
    private static final Set<String> NAMES = Set.of(
            "puts-64-clients", "gets-serializable-64-clients", "put-4k-32", "get-4k-32", "put-1m-32", "get-1m-32");

    private record WithGoal(Workload original) implements Workload {
        @Override
        public Measure measure() {
            return new Measure(original.measure().name(), original.measure().quantity(), new Goal.RatioAtLeast(0.9));
        }

        @Override
        public Traffic begin(List<Address> endpoints, Ticker ticker) {
            return original.begin(endpoints, ticker);
        }
    }

    @Override
    public List<Workload> workloads() {
        return Stream.concat(keys.workloads().stream(), objects.workloads().stream())
                .filter(each -> NAMES.contains(each.measure().name()))
                .<Workload>map(WithGoal::new)
                .toList();
    }

    @Override
    public void fill(List<Address> endpoints) {
        keys.fill(endpoints);
        objects.fill(endpoints);
    }

    @Override
    public Protocol protocol() {
        return objects.protocol();
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }

    @Override
    public boolean staysUp() {
        return true;
    }

    @Override
    public Map<String, String> facts() {
        return Map.of("load", "as in the benchmarks etcd and files");
    }
}
