package meridian.telemetry.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Amount;
import meridian.base.Formats;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;
import meridian.telemetry.api.Statistic;
import org.jspecify.annotations.Nullable;

/** One alert of an application. Its values are as the user has written them, and exactly one of the first three is set. */
public record AlertRule(
        @Nullable String errorRate,
        @Nullable String latency,
        @Nullable String metric,
        @Nullable String above,
        @Nullable String below,
        @Nullable String statistic,
        @Nullable String service,
        @Nullable String operation,
        @Nullable String attribute,
        String window,
        @JsonProperty("for") String pendingFor,
        List<String> receivers) {

    static final Kind<String> PERIOD = Kinds.PERIOD.asWritten();

    private static final Kind<String> SHARE =
            Kinds.matching("\\d{1,2}(\\.\\d{1,4})?%", "a percentage such as 5%", "5%");
    private static final Kind<String> NUMBER = Kinds.matching("-?\\d{1,18}(\\.\\d{1,18})?", "a number", "100");
    private static final Kind<String> TEXT = Kinds.matching("\\P{Cc}{1,256}", "a text of up to 256 characters", "web");
    private static final Kind<String> PAIR =
            Kinds.matching("[^=\\p{Cc}]{1,256}=\\P{Cc}{0,256}", "KEY=VALUE", "queue=mail");
    private static final Duration WINDOW_MAX = Duration.ofHours(1);

    static AlertRule read(Fields fields) {
        AlertRule rule = new AlertRule(
                fields.optional("error-rate", SHARE, "It fires if a larger share of a service's requests fails.")
                        .orElse(null),
                fields.optional("latency", PERIOD, "It fires if a percentile of a service's requests takes longer.")
                        .orElse(null),
                fields.optional("metric", TEXT, "It fires if this metric is `above` or `below` a value.")
                        .orElse(null),
                fields.optional("above", NUMBER, "The metric's upper limit.").orElse(null),
                fields.optional("below", NUMBER, "The metric's lower limit.").orElse(null),
                fields.optional(
                                "statistic",
                                Kind.oneOf(Statistic.class).asWritten(),
                                "For latency p50, p95 (the default) or p99. A metric's default depends on its type.")
                        .orElse(null),
                fields.optional(
                                "service",
                                TEXT,
                                "Only this service. Otherwise the worst one decides, or for a metric all together.")
                        .orElse(null),
                fields.optional("operation", TEXT, "Only the requests with this span name.")
                        .orElse(null),
                fields.optional("attribute", PAIR, "Only the metric's series with this attribute.")
                        .orElse(null),
                fields.value("window", PERIOD, "5m", "The time over which the value is computed; at most 1h."),
                fields.value(
                        "for",
                        Kinds.PERIOD_OR_NONE.asWritten(),
                        "0s",
                        "How long the condition must hold before it fires."),
                fields.values("receivers", Kinds.NAME, "Names in the nodes' `telemetry.receivers`."));
        boolean ofMetric = rule.metric != null;
        fields.check(
                Stream.of(rule.errorRate, rule.latency, rule.metric)
                                .filter(Objects::nonNull)
                                .count()
                        == 1,
                "",
                "an alert has exactly one of error-rate, latency and metric");
        fields.check(
                ofMetric == (rule.above != null || rule.below != null),
                "",
                "a metric needs above or below, and other alerts have neither");
        fields.check(ofMetric || rule.attribute == null, "attribute", "is only for a metric");
        fields.check(!ofMetric || rule.operation == null, "operation", "is not for a metric");
        fields.check(
                ofMetric || rule.statistic == null || (rule.latency != null && rule.statistic.matches("p(50|95|99)")),
                "statistic",
                "is p50, p95 or p99 for latency, and an error rate has none");
        fields.check(Amount.duration(rule.window).compareTo(WINDOW_MAX) <= 0, "window", "is at most 1h");
        return rule;
    }

    public Optional<Statistic> chosenStatistic() {
        return Optional.ofNullable(statistic).map(Kind.oneOf(Statistic.class).parser());
    }

    /** @param value a percentage, milliseconds, or in the metric's unit */
    public boolean isViolatedBy(double value) {
        return (errorRate != null && value > Double.parseDouble(errorRate.replace("%", "")))
                || (latency != null && value > Amount.duration(latency).toMillis())
                || (above != null && value > Double.parseDouble(above))
                || (below != null && value < Double.parseDouble(below));
    }

    /** Returns its condition, such as "error rate of web above 5% over 5m". */
    public String condition() {
        String subject = errorRate != null
                ? "error rate"
                : latency != null
                        ? Objects.requireNonNullElse(statistic, "p95") + " latency"
                        : (Objects.toString(statistic, "") + " " + metric).strip();
        String limits = Stream.concat(
                        Stream.of(errorRate, latency, above)
                                .filter(Objects::nonNull)
                                .map(limit -> "above " + limit),
                        Stream.ofNullable(below).map(limit -> "below " + limit))
                .collect(Collectors.joining(" or "));
        String scope = Stream.of(service, operation, attribute)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
        return subject + (scope.isEmpty() ? "" : " of " + scope) + " " + limits + " over " + window;
    }

    public String format(double value) {
        return Formats.number(value) + (errorRate != null ? "%" : latency != null ? " ms" : "");
    }
}
