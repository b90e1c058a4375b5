package meridian.bench.lock;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** The measurements of systems with the etcd API, which have elections besides locks. */
record ElectionSuite(LockSuite locks, JetcdLibrary elections) implements Suite {
    /** Enough that a candidate is always waiting when the leader resigns. */
    private static final int CANDIDATES = 8;

    @Override
    public Protocol protocol() {
        return locks.protocol();
    }

    @Override
    public List<Workload> workloads() {
        Measure resign = new Measure("election-resign", Measure.Quantity.MEDIAN_MILLIS, new Goal.None());
        Workload resigning = new HandOverWorkload(resign, elections, CANDIDATES, locks.ticker());
        return Stream.concat(locks.workloads().stream(), Stream.of(resigning)).toList();
    }

    @Override
    public Optional<Drill> drill() {
        Measure failover = new Measure("election-failover", Measure.Quantity.SECONDS, new Goal.None());
        return Optional.of(new ElectionFailover(failover, elections, locks.ticker()));
    }

    @Override
    public void fill(List<Address> endpoints) {
        locks.fill(endpoints);
    }

    @Override
    public Map<String, String> facts() {
        return locks.facts();
    }
}
