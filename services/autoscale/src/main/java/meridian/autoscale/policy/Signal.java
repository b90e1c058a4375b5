package meridian.autoscale.policy;

import java.util.List;
import java.util.stream.Stream;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A measured quantity, and its target value.
 *
 * @param subject the service, topic, queue, key, metric or query; empty for the service that has the policy
 * @param qualifier the consumer group, the endpoint of a query, or the application of a metric; empty for the service's own
 * @param statistic of a metric
 * @param target per instance; for latency in milliseconds
 * @param activation a value up to this one does not keep the last instance running
 */
public record Signal(Type type, String subject, String qualifier, String statistic, double target, double activation) {
    private static final Kind<Integer> PERCENTAGE = Kinds.number("a percentage from 1", 1, 100_000);

    public enum Type {
        CONCURRENCY("Requests in flight at the gateways."),
        RATE("Requests per second at the gateways."),
        LATENCY("The mean time until the gateways receive the response headers."),
        LAG("Messages of a topic that a consumer group has not committed."),
        QUEUE("Unacknowledged messages of a Kafka queue."),
        LIST("The length of a list in the cache."),
        METRIC("A metric that an application sends over OTLP in this region."),
        PROMQL("A PromQL query with one result."),
        CPU("CPU usage of the process driver's instances, in percent of a core."),
        BUSY("A pipeline's busy time in percent, plus what it needs to catch up with its lag.");

        private final String meaning;

        Type(String meaning) {
            this.meaning = meaning;
        }

        public boolean isOfGateway() {
            return this == CONCURRENCY || this == RATE || this == LATENCY;
        }

        /** Such a signal needs a running instance. */
        public boolean isOfDriver() {
            return this == CPU || this == BUSY;
        }
    }

    private enum Total {
        SUM,
        AVG,
        MAX,
        RATE
    }

    /** @param ofService whether signals of the gateway and metrics are by default those of the service that has the policy */
    static List<Signal> readAll(Fields fields, boolean ofService) {
        return Stream.of(Type.values())
                .flatMap(type ->
                        fields.groups(Kind.written(type), inner -> read(type, inner, ofService), type.meaning).stream())
                .toList();
    }

    private static Signal read(Type type, Fields fields, boolean ofService) {
        String subject = switch (type) {
            case CONCURRENCY, RATE, LATENCY ->
                ofService
                        ? fields.optional("service", Kinds.NAME, "Its name in the gateway (default: this service's).")
                                .orElse("")
                        : fields.required("service", Kinds.NAME, "Its name in the gateway's file.");
            case LAG -> fields.required("topic", Kinds.NAME, "The topic.");
            case QUEUE -> fields.required("name", Kinds.NAME, "The queue.");
            case LIST -> fields.required("key", Kinds.TEXT, "The list's key.");
            case METRIC -> fields.required("name", Kinds.TEXT, "The metric.");
            case PROMQL ->
                fields.required("query", Kinds.TEXT, "Its result is the total load. $(REGION) is substituted.");
            case CPU, BUSY -> "";
        };
        String qualifier = switch (type) {
            case LAG -> fields.required("group", Kinds.TEXT, "The consumer group.");
            case PROMQL -> fields.required("endpoint", Kinds.NAME, "Prometheus, in autoscale.endpoints.");
            case METRIC ->
                ofService ? "" : fields.required("application", Kinds.NAME, "The application that sends it.");
            case CONCURRENCY, RATE, LATENCY, QUEUE, LIST, CPU, BUSY -> "";
        };
        String statistic = type == Type.METRIC
                ? Kind.written(fields.value(
                        "statistic",
                        Kind.oneOf(Total.class),
                        "sum",
                        "How its series make the total load: sum, avg or max for a gauge, and rate for a counter."))
                : "";
        double target = type == Type.LATENCY
                ? (double) fields.required("target", Kinds.PERIOD, "The mean latency.")
                        .toMillis()
                : type.isOfDriver()
                        ? fields.required("target", PERCENTAGE, "The percentage per instance.")
                                .doubleValue()
                        : fields.required("target", Kinds.FACTOR, "The value per instance.");
        double activation = type.isOfGateway() || type.isOfDriver()
                ? 0
                : fields.optional("activation", Kinds.FACTOR, "A value up to this one counts as idle.")
                        .orElse(0.0);
        return new Signal(type, subject, qualifier, statistic, target, activation);
    }

    /** Returns it with the names of the service that has the policy, where it refers to that. */
    Signal of(String application, String service) {
        boolean isOwnTraffic = type.isOfGateway() && subject.isEmpty();
        return new Signal(
                type,
                isOwnTraffic ? service : subject,
                type == Type.METRIC ? application : qualifier,
                statistic,
                target,
                activation);
    }

    /** Without a query, which may be long. */
    public String label() {
        return (Kind.written(type) + " " + (type == Type.PROMQL ? qualifier : subject)).strip();
    }

    /** @param value the total of all instances, or the mean latency */
    public Reading reading(double value, int ready) {
        double demand = Math.max(0, value) / target * (type == Type.LATENCY ? ready : 1);
        return Double.isFinite(demand)
                ? new Reading(label(), value, target, demand, value > activation && !type.isOfDriver(), "")
                : missing("its value is " + value);
    }

    /** Before its first sample. */
    public Reading pending() {
        return missing("");
    }

    public Reading missing(String error) {
        return new Reading(label(), null, target, 0, false, error);
    }
}
