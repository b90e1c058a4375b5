package meridian.example;

import io.micrometer.core.instrument.Counter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Caller;
import meridian.access.Permission.Action;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.command.CommandContext;
import meridian.command.CommandEntry;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.HttpAnswer;
import meridian.server.HttpPage;
import meridian.server.HttpQuestion;
import meridian.server.HttpServer;
import meridian.server.PortOwner;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.store.Reply;

/** The smallest component that has one of everything. Greets whoever asks on its port. */
public final class GreetingComponent implements Component<GreetingComponent.Config> {
    public record Config(Address listen, String text) {}

    @Override
    public String name() {
        return "greeting";
    }

    @Override
    public String meaning() {
        return "Greets people.";
    }

    @Override
    public Config configure(Fields section) {
        return new Config(
                section.value("listen", Kinds.ADDRESS, "127.0.0.1:0", "Where it is asked for a greeting."),
                section.value("text", Kinds.TEXT, "hello", "What it says."));
    }

    @Override
    public List<String> resourceKinds() {
        return List.of("greeting");
    }

    @Override
    public RunningComponent start(Config config, NodeContext node) {
        Counter given = Counter.builder("meridian.greeting.given")
                .description("Greetings that were given")
                .register(node.metrics().registry());
        HttpPage greet = question -> {
            if (!mayBeGreeted(node, question)) {
                return HttpAnswer.text(HttpAnswer.FORBIDDEN, "This greeting is not for you.");
            }
            given.increment();
            return HttpAnswer.text(HttpAnswer.OK, config.text);
        };
        HttpServer server = PortOwner.claim(
                "greeting.listen",
                config.listen,
                () -> HttpServer.start(
                        node.loops(), "greeting.listen", config.listen, Optional.empty(), Map.of("GET /", greet)));
        return new Running(server, given);
    }

    /** Greetings have names, which a role may read: here there is one, {@code usual}. */
    private static boolean mayBeGreeted(NodeContext node, HttpQuestion question) {
        return node.callers()
                        .identify(question.token(), Optional.empty(), Caller.NOBODY)
                        .thenCompose(caller -> caller instanceof Reply.Done<Caller>(Caller known, Reply.Header _)
                                ? node.store().as(known).accounts().mayUse("greeting", Action.READ, Bytes.utf8("usual"))
                                : CompletableFuture.completedFuture(caller.map(_ -> false)))
                        .join()
                instanceof Reply.Done<?>;
    }

    @Override
    public List<CommandEntry> commands(CommandContext context) {
        return List.of(CommandEntry.of("greet", () -> new GreetCommand(context.localNodes(), context.screen())));
    }

    private record Running(HttpServer server, Counter given) implements RunningComponent {
        @Override
        public Optional<ComponentStatus> status() {
            return Optional.of(new ComponentStatus(
                    ComponentStatus.State.READY,
                    "greets on " + server.address() + ", " + Math.round(given.count()) + " times so far"));
        }

        @Override
        public Map<String, HttpPage> pages() {
            return Map.of(
                    "GET /port",
                    HttpPage.of(() ->
                            HttpAnswer.json(HttpAnswer.OK, server.address().port())));
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
