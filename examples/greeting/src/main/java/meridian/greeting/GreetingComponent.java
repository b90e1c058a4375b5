package meridian.greeting;

import java.util.List;
import java.util.Optional;
import meridian.api.ResourceCommands;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.command.ApiCommand;
import meridian.command.CommandEntry;
import meridian.component.Chart;
import meridian.component.Component;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.PortSpec;
import meridian.component.RunningComponent;
import meridian.greeting.GreetingService.Details;
import meridian.server.PortConfig;
import meridian.server.TlsFiles;
import meridian.server.config.Fields;

/** Stores greetings by name, and serves them over HTTP: {@code GET /NAME} and {@code PUT /NAME}. */
public final class GreetingComponent implements Component<PortConfig> {
    static final String KIND = "greeting";

    private static final PortSpec PORT = PortSpec.of(7070, false);

    @Override
    public String name() {
        return "greeting";
    }

    @Override
    public String meaning() {
        return "Serves greetings.";
    }

    @Override
    public PortConfig configure(Fields section) {
        return new PortConfig(
                PORT.read(section, "Where HTTP clients connect. Beyond loopback it requires `greeting.tls`."),
                section.optionalGroup("tls", tls -> TlsFiles.read(tls, Optional.empty()), "TLS for HTTP clients."));
    }

    @Override
    public Optional<PortConfig> port(PortConfig config) {
        return Optional.of(config);
    }

    @Override
    public List<PortSpec> ports() {
        return List.of(PORT);
    }

    @Override
    public List<String> resourceKinds() {
        return List.of(KIND);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "greetings",
                "Greetings",
                resourceKinds(),
                Details.class,
                nodes -> new ConsolePage.Headline(
                        Formats.count(ConsolePage.sum(nodes, Details::served), "greeting"), "served")));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.rate("greetings", "Greetings", Meters.of("meridian.greeting.served")));
    }

    @Override
    public List<ResourceKind<?, ?>> resources() {
        return List.of(Greetings.KIND);
    }

    /** Without the sixth command, the default of this method would do. */
    @Override
    public List<CommandEntry> commands() {
        return List.of(ResourceCommands.group(
                Greetings.KIND,
                ApiCommand.read(
                        "total",
                        GreetingService.TOTAL_CALL,
                        "greeting total",
                        (total, screen) -> screen.print(total.toString()))));
    }

    @Override
    public RunningComponent start(PortConfig port, NodeContext node) {
        return new GreetingService(port, node);
    }
}
