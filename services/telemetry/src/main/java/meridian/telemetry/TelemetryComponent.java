package meridian.telemetry;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.api.Releases;
import meridian.api.ResourceGrant;
import meridian.api.ResourceKind;
import meridian.base.Address;
import meridian.base.Formats;
import meridian.cluster.ResourceType;
import meridian.command.CommandEntry;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.component.Startup;
import meridian.component.Telemetry;
import meridian.server.PortConfig;
import meridian.server.config.Fields;
import meridian.telemetry.alert.Alerts;
import meridian.telemetry.ingest.Intake;
import meridian.telemetry.spec.TelemetryConfig;
import meridian.telemetry.spec.TelemetrySpec;

/** The traces, logs and metrics of applications, over OTLP. It must start after the buckets and the pipelines, and before what it records. */
public final class TelemetryComponent implements Component<TelemetryConfig> {
    private static final ResourceType TENANT = new ResourceType(Telemetry.PERMISSION);

    @Override
    public String name() {
        return "telemetry";
    }

    @Override
    public String meaning() {
        return "The traces, logs, metrics and alerts of applications.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public TelemetryConfig configure(Fields section) {
        return TelemetryConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Telemetry.PERMISSION);
    }

    /** Autoscaling reads a metric with the application's role. */
    @Override
    public List<ResourceGrant> applicationGrants(String application) {
        return List.of(new ResourceGrant(Action.READ_WRITE, TENANT.id(application)));
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(TelemetryConfig.PORTS);
    }

    @Override
    public Optional<PortConfig> port(TelemetryConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new Otlp());
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "telemetry",
                "Telemetry",
                List.of(Telemetry.PERMISSION, Releases.PERMISSION),
                RunningTelemetry.Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.bytes(ConsolePage.sum(nodes, RunningTelemetry.Details::receivedBytes)), "received")));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.gauge(
                "telemetrySpool", "Telemetry to store", "B", Meters.of("meridian.telemetry.spool.bytes"), 1));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(TelemetrySpec.KIND);
    }

    /** Its commands are below {@code meridian app}. */
    @Override
    public List<CommandEntry> commands() {
        return List.of();
    }

    @Override
    public List<String> stateNotRestored() {
        return List.of(Alerts.STATES);
    }

    @Override
    public RunningComponent start(TelemetryConfig config, NodeContext node) {
        return config.startup() == Startup.NEVER ? RunningComponent.disabled("") : new RunningTelemetry(config, node);
    }

    /** Clients get the address of OTLP/HTTP, which every SDK has. */
    private static final class Otlp implements ClientProtocol {
        private static final String PREFIX = "OTEL_EXPORTER_OTLP_";

        @Override
        public String name() {
            return "otlp";
        }

        @Override
        public String url(Address address, boolean tls) {
            return ClientProtocol.super.url(TelemetryConfig.httpAddress(address), tls);
        }

        @Override
        public boolean isLazyInDev() {
            return true;
        }

        @Override
        public Map<String, String> variables(ClientProtocol.Target target) {
            Map<String, String> variables = new LinkedHashMap<>();
            variables.put(
                    PREFIX + "ENDPOINT",
                    url(target.addresses().getFirst(), target.tls().isPresent()));
            variables.put(PREFIX + "PROTOCOL", "http/protobuf");
            // A token needs no "Bearer", whose space the SDKs decode in different ways.
            Stream.concat(
                            target.login().map(login -> "authorization=" + login.token()).stream(),
                            target.application().map(name -> Intake.APPLICATION_HEADER + "=" + name).stream())
                    .forEach(
                            header -> variables.merge(PREFIX + "HEADERS", header, (first, next) -> first + "," + next));
            target.tls().ifPresent(tls -> {
                variables.put(PREFIX + "CERTIFICATE", tls.authorities().toString());
                Optional.ofNullable(tls.certificate())
                        .ifPresent(file -> variables.put(PREFIX + "CLIENT_CERTIFICATE", file.toString()));
                Optional.ofNullable(tls.key()).ifPresent(file -> variables.put(PREFIX + "CLIENT_KEY", file.toString()));
            });
            // The default of a minute is too slow for alerts and autoscaling.
            variables.put("OTEL_METRIC_EXPORT_INTERVAL", "15000");
            variables.put("OTEL_METRIC_EXPORT_TIMEOUT", "15000");
            return variables;
        }
    }
}
