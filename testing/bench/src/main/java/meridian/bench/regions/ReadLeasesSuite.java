package meridian.bench.regions;

import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Metadata;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.base.Address;
import meridian.bench.Drill;
import meridian.bench.Protocol;
import meridian.bench.Suite;
import meridian.bench.Workload;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;

/** Linearizable reads of one client in the home region of a space. */
record ReadLeasesSuite(RegionsSuite regions, boolean leases) implements Suite {
    @Override
    public Protocol protocol() {
        return regions.protocol();
    }

    @Override
    public boolean staysUp() {
        return true;
    }

    @Override
    public void fill(List<Address> endpoints) {
        regions.fill(endpoints);
        regions.putSpace(endpoints, Map.of("survive", "region", "read-leases", leases));
    }

    @Override
    public List<Workload> workloads() {
        return List.of(new RegionsSuite.OneClient(
                new Measure("linearizable-read-eu", Measure.Quantity.MEDIAN_MILLIS, new Goal.ValueAtMost(1)),
                connections -> RegionsSuite.inSpace(connections, 0, new Metadata()),
                keys -> keys.range(
                        RangeRequest.newBuilder().setKey(RegionsSuite.KEY).build())));
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }

    @Override
    public Map<String, String> facts() {
        return Map.of("round trips in ms", LongLinks.ROUND_TRIPS + "; the leader and the client are in eu");
    }
}
