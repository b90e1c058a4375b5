package meridian.edge;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.component.Chart;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.Formats;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.AdminAuth;
import meridian.component.HttpException;
import meridian.component.RunningComponent;
import meridian.edge.command.EdgeCommands;
import meridian.edge.service.Discovery;
import meridian.server.AdminResponse;
import meridian.server.AdminHandler;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.server.trace.Tracer;

/** A gateway for HTTP within the node, if one is configured. */
public final class GatewayComponent implements Component<GatewayComponent.Config> {
    /**
     * Where it is said what the gateway does.
     *
     * @param file a file
     * @param key a key of the store
     */
    public record Config(Optional<Path> file, Optional<String> key) {
        public Config {
            if (file.isPresent() && key.isPresent()) {
                throw new IllegalArgumentException("edge.config and edge.key are both set: keep one of them");
            }
        }
    }

    @Override
    public String name() {
        return "edge";
    }

    @Override
    public String meaning() {
        return "A gateway for HTTP within the node.";
    }

    @Override
    public Config configure(Fields section) {
        Optional<Path> file = section.value(
                "config",
                Kinds.FILE.orNothing(),
                "",
                "The file that says what the gateway in this node does; its changes take effect immediately."
                        + " `./meridian edge schema` tells what may stand there. Empty: no gateway, unless `edge.key` is"
                        + " set.");
        return new Config(
                file.map(section.folder()::resolve),
                section.value(
                        "key",
                        Kinds.TEXT.orNothing(),
                        "",
                        "The key of the store that holds the same text, so that the gateways of all nodes do the same. Not"
                                + " beside `edge.config`."));
    }

    @Override
    public RunningComponent start(Config config, NodeContext node) {
        GatewayContext context = new GatewayContext(
                node.ports(),
                Map.of(Discovery.By.STORE, new StoreDirectory(node.store())),
                node.metrics(),
                Optional.of(node.loops()),
                node.find(Tracer.class));
        try {
            if (config.file.isPresent()) {
                return new OfFile(GatewayFile.follow(config.file.get(), context), new AdminAuth(node));
            }
            if (config.key.isPresent()) {
                return new OfKey(
                        new StoredGateway(node.store(), config.key.get(), node.folder(), context), new AdminAuth(node));
            }
            return RunningComponent.disabled("");
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new Refusal("edge.config: " + e.getMessage());
        }
    }

    @Override
    public List<CommandEntry> commands(CommandContext context) {
        return EdgeCommands.all(context);
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage(
                "gateway",
                "Gateway",
                List.of("edge"),
                all -> new ConsolePage.Headline(
                        Formats.count(
                                all.stream()
                                        .mapToLong(each -> each.path("services").asLong())
                                        .max()
                                        .orElse(0),
                                "service"),
                        Formats.count(ConsolePage.sum(all, "requests"), "request") + " in flight")));
    }

    @Override
    public List<Chart> charts() {
        Meters requests = Meters.of("meridian.edge.requests");
        return List.of(
                Chart.rate("gatewayRequests", "Gateway requests", requests),
                Chart.share(
                        "gatewayErrors",
                        "Gateway errors",
                        Meters.of("meridian.edge.requests", "answer", List.of("5xx", "none")),
                        requests));
    }

    private record Details(int services, long requests) {}

    static ComponentStatus describe(Gateway gateway) {
        return new ComponentStatus(
                        ComponentStatus.State.READY,
                        gateway.services().size() + " services, " + gateway.underWay() + " requests under way"
                                + (gateway.isDraining() ? ", accepts no new connections" : ""))
                .withDetails(new Details(gateway.services().size(), gateway.underWay()));
    }

    /** As at the gateway's own port for operators, for whoever may. */
    private static Map<String, AdminHandler> pages(AdminAuth guard, Supplier<Optional<Gateway>> gateway) {
        Supplier<GatewayControl> control = () -> gateway.get()
                .map(Gateway::control)
                .orElseThrow(() -> new HttpException(AdminResponse.NOT_FOUND, "No gateway runs here yet."));
        return Map.of(
                "GET /status",
                guard.forUsers(_ -> AdminResponse.json(AdminResponse.OK, control.get().status())),
                "POST /services/*",
                guard.forRoot(question ->
                        control.get().change(question.path().substring("/api/edge".length()), question.query())));
    }

    private record OfFile(GatewayFile followed, AdminAuth guard) implements RunningComponent {
        @Override
        public Map<String, AdminHandler> pages() {
            return GatewayComponent.pages(guard, () -> Optional.of(followed.gateway()));
        }

        @Override
        public Optional<ComponentStatus> status() {
            return Optional.of(describe(followed.gateway()));
        }

        @Override
        public void close() {
            followed.close();
        }
    }

    private record OfKey(StoredGateway stored, AdminAuth guard) implements RunningComponent {
        @Override
        public Map<String, AdminHandler> pages() {
            return GatewayComponent.pages(guard, stored::gateway);
        }

        @Override
        public Optional<ComponentStatus> status() {
            return Optional.of(stored.status());
        }

        @Override
        public void close() {
            stored.close();
        }
    }
}
