package meridian.bench.kafka;

import static meridian.bench.report.Measure.Quantity.MEDIAN_MILLIS;
import static meridian.bench.report.Measure.Quantity.OPERATIONS_PER_SECOND;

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

/**
 * The Kafka measurements.
 *
 * @param delays whether the system supports delayed messages
 */
record LogSuite(Kafka kafka, boolean delays) implements Suite {
    private static final Goal AS_FAST = new Goal.RatioAtLeast(0.95);
    private static final int FEW = 16;
    private static final int MANY = 1000;
    private static final int SMALL = 100;
    private static final int LARGE = 1024;
    private static final int PARTITIONS = 100;
    private static final Map<String, String> IN_MEMORY = Map.of("flush.messages", Long.toString(Long.MAX_VALUE));

    @Override
    public Protocol protocol() {
        return kafka;
    }

    @Override
    public List<Workload> workloads() {
        return List.of(
                produce("produce-latency", MEDIAN_MILLIS, new Goal.RatioAtMost(1.05), 1, Map.of(), SMALL, FEW),
                produce("produce-100-bytes", OPERATIONS_PER_SECOND, AS_FAST, 1, Map.of(), SMALL, MANY),
                produce("produce-100-partitions", OPERATIONS_PER_SECOND, AS_FAST, PARTITIONS, Map.of(), LARGE, MANY),
                produce("produce-no-fsync", OPERATIONS_PER_SECOND, AS_FAST, PARTITIONS, IN_MEMORY, LARGE, MANY),
                new ConsumeWorkload(new Measure("consume", OPERATIONS_PER_SECOND, AS_FAST), kafka, "produce-no-fsync"),
                new DelayWorkload(new Measure("delayed", MEDIAN_MILLIS, new Goal.ValueAtMost(100)), kafka, delays));
    }

    private Workload produce(
            String name,
            Measure.Quantity quantity,
            Goal goal,
            int partitions,
            Map<String, String> configs,
            int bytes,
            int clients) {
        return new ProduceWorkload(new Measure(name, quantity, goal), kafka, name, partitions, configs, bytes, clients);
    }

    /** Three brokers on few cores compile for minutes. */
    @Override
    public boolean staysUp() {
        return true;
    }

    @Override
    public Optional<Drill> drill() {
        return Optional.empty();
    }

    /** The producers create their topics. */
    @Override
    public void fill(List<Address> endpoints) {
        kafka.create(endpoints, "produce-no-fsync", PARTITIONS, IN_MEMORY);
    }

    @Override
    public Map<String, String> facts() {
        return Map.of(
                "messages",
                "100 bytes, and 1 KiB where there are 100 partitions; acknowledged by two of three replicas",
                "delayed",
                "10,000 messages a second, measured from the scheduled delivery time to the consumer; plain Kafka gets them without a delay",
                "clients",
                "1,000 that each wait for their acknowledgement, 16 for the latency, over one producer");
    }
}
