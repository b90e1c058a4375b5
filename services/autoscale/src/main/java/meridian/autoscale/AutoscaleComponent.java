package meridian.autoscale;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.ResourceKind;
import meridian.autoscale.RunningAutoscale.Details;
import meridian.autoscale.command.ScaleCommands;
import meridian.base.Formats;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.Production;
import meridian.component.RunningComponent;
import meridian.run.local.LocalRuntime;
import meridian.server.config.Fields;

/** Scales processes, Kubernetes workloads, pipelines and machines with their load. */
public final class AutoscaleComponent implements Component<AutoscaleConfig> {
    @Override
    public String name() {
        return "autoscale";
    }

    @Override
    public String meaning() {
        return "Autoscaling of processes, Kubernetes workloads, pipelines and machines.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public AutoscaleConfig configure(Fields section) {
        return AutoscaleConfig.read(section);
    }

    @Override
    public void configureProduction(ObjectNode section, Production production) {
        section.putObject("process").put("enabled", true);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(Permissions.SCALE, Permissions.ENDPOINT);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "autoscale",
                "Autoscaling",
                List.of(Permissions.SCALE),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::targets), "target"),
                        Formats.count(ConsolePage.sum(nodes, Details::instances), "instance") + " on the nodes")));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(TargetKind.KIND);
    }

    @Override
    public List<CommandEntry> commands() {
        return List.of(ScaleCommands.group());
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.TRAFFIC;
    }

    /** A restored target does not start by itself: the original cluster may still scale the same workload. */
    @Override
    public List<String> stateNotRestored() {
        return Stream.concat(Stream.of(ScaleState.POOLS, ScaleState.DECISIONS), LocalRuntime.NOT_RESTORED.stream())
                .toList();
    }

    @Override
    public RunningComponent start(AutoscaleConfig config, NodeContext node) {
        return new RunningAutoscale(config, node);
    }
}
