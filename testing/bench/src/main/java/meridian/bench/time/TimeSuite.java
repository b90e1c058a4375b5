package meridian.bench.time;

import static meridian.bench.report.Measure.Quantity.MEDIAN_MILLIS;
import static meridian.bench.report.Measure.Quantity.OPERATIONS_PER_SECOND;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.ClientWorkload;
import meridian.bench.Clients;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** The time server measurements. */
record TimeSuite(Ticker ticker) implements Suite {
    private static final int MANY = 64;

    @Override
    public Protocol protocol() {
        return new TimeProtocol(ticker);
    }

    @Override
    public List<Workload> workloads() {
        return List.of(
                new Querying(
                        new Measure("replies-64-clients", OPERATIONS_PER_SECOND, new Goal.RatioAtLeast(0.7)), MANY),
                new Querying(new Measure("reply-latency-1-client", MEDIAN_MILLIS, new Goal.None()), 1));
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }

    /** No data is needed. */
    @Override
    public void fill(List<Address> endpoints) {}

    @Override
    public Map<String, String> facts() {
        return Map.of("each client has", "one request in flight; all share a socket and a thread");
    }

    private record Querying(Measure measure, int clients) implements ClientWorkload {
        @Override
        public Clients connect(List<Address> endpoints) {
            return TimeClients.connect(endpoints.getFirst(), clients);
        }
    }
}
