package meridian.bench;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.bench.report.Goal;
import meridian.bench.report.Measure;
import meridian.bench.report.Window;

/** A suite that also reports how a new system performs before it is warm. */
public interface ColdStartSuite extends Suite {
    /** The part of the warm-up that comes before the cold workloads. */
    Duration FIRST_LOAD_LENGTH = Duration.ofSeconds(30);

    /** The requests that write the data. */
    Measure FILL = new Measure("cold-fill", Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.None());

    /** The requests of all workloads together in the first part of the warm-up. */
    Measure FIRST_LOAD = new Measure("cold-first-load", Measure.Quantity.OPERATIONS_PER_SECOND, new Goal.None());

    Window measureFill(List<Address> endpoints);

    /** Measures the filling of a new system. A suite overrides this if it needs more than the endpoints. */
    default Window measureFill(RunningSystem system) {
        return measureFill(system.endpoints());
    }

    List<Workload> coldWorkloads();

    @Override
    default void fill(List<Address> endpoints) {
        measureFill(endpoints);
    }

    @Override
    default List<Measure> measures() {
        Stream<Measure> cold = Stream.concat(
                Stream.of(START, FILL, FIRST_LOAD), coldWorkloads().stream().map(Workload::measure));
        return Stream.concat(cold, Suite.super.measures().stream()).distinct().toList();
    }
}
