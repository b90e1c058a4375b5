package meridian.telemetry.spec;

import java.util.Map;
import meridian.api.Declaration;
import meridian.api.Releases;
import meridian.api.ResourceKind;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import org.jspecify.annotations.Nullable;

/** The section {@code telemetry} of an application file. */
public record TelemetrySpec(
        @Nullable String retention, @Nullable String quota, Map<String, AlertRule> alerts) {

    public static final TelemetrySpec DEFAULT = new TelemetrySpec(null, null, Map.of());

    private static final int ALERTS_MAX = 50;

    public static final ResourceKind<TelemetrySpec, ResourceKind.NoStatus> KIND =
            new ResourceKind<>("telemetry", "telemetry section", Releases.PERMISSION, ResourceKind.NoStatus.class) {
                @Override
                public Content content() {
                    return Content.SINGLE;
                }

                @Override
                protected TelemetrySpec read(Fields fields, Declaration declaration) {
                    TelemetrySpec spec = new TelemetrySpec(
                            fields.optional(
                                            "retention",
                                            AlertRule.PERIOD,
                                            "How long its data is kept (default: the nodes' `telemetry.retention`).")
                                    .orElse(null),
                            fields.optional(
                                            "quota",
                                            Kinds.BYTES.asWritten(),
                                            "The size at which its oldest data is deleted (default: the nodes' `telemetry.quota`).")
                                    .orElse(null),
                            fields.named("alerts", AlertRule::read, "Alerts, by names of your choice."));
                    fields.check(spec.alerts.size() <= ALERTS_MAX, "alerts", "at most " + ALERTS_MAX + " are allowed");
                    return spec;
                }
            };
}
