package meridian.flow;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.command.CommandEntry;
import meridian.component.Chart;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.flow.RunningFlow.Details;
import meridian.flow.command.FlowCommands;
import meridian.server.PortConfig;
import meridian.server.config.Fields;

/** Data pipelines on Apache Flink, which runs in worker processes. */
public final class FlowComponent implements Component<FlowConfig> {
    @Override
    public String name() {
        return "flow";
    }

    @Override
    public String meaning() {
        return "Data pipelines on Apache Flink, and their webhooks.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public FlowConfig configure(Fields section) {
        return FlowConfig.read(section);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Permissions.FLOW, Permissions.CONNECTION, Permissions.CLUSTER);
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(FlowConfig.PORT);
    }

    @Override
    public Optional<PortConfig> port(FlowConfig config) {
        return Optional.of(config.port());
    }

    @Override
    public Optional<ClientProtocol> protocol() {
        return Optional.of(new WebhookProtocol());
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "flow",
                "Pipelines",
                List.of(Permissions.FLOW),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::pipelines), "pipeline"), "active")));
    }

    @Override
    public List<Chart> charts() {
        return List.of(new Chart(
                "flowRecords",
                "Pipeline records",
                "/s",
                Chart.Across.SUM,
                new Chart.Reading.Now(Meters.of(FlowMetrics.INPUT_RATE), 1)));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(PipelineKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(FlowCommands.group());
    }

    /** These rows are newer than the checkpoints in the backup. {@link PipelineRestore} writes those that match. */
    @Override
    public List<String> stateNotRestored() {
        return List.of(FlowState.RUNS);
    }

    @Override
    public RunningComponent start(FlowConfig config, NodeContext node) {
        return new RunningFlow(config, node);
    }

    private static final class WebhookProtocol implements ClientProtocol {
        @Override
        public String name() {
            return "webhook";
        }

        @Override
        public Map<String, String> variables(ClientProtocol.Target target) {
            return Map.of(
                    "MERIDIAN_WEBHOOK_URL",
                    url(target.addresses().getFirst(), target.tls().isPresent()));
        }
    }
}
