package meridian.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.command.BaseCommand;
import meridian.command.Output;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages contexts: named connection settings for clusters. */
abstract class ContextCommand extends BaseCommand implements Runnable {
    final Contexts contexts = ((Commands) context).contexts();

    @Command(
            description = "Lists the contexts; a star marks the current one.",
            footer = {"", "Examples:", "  meridian context list"})
    static final class ListContexts extends ContextCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        public void run() {
            String current = contexts.current();
            List<List<String>> rows = new ArrayList<>(List.of(List.of("", "NAME", "ENDPOINTS", "USER")));
            rows.add(List.of(star(Contexts.LOCAL, current), Contexts.LOCAL, "this machine's cluster", ""));
            var all = Json.array();
            contexts.all().values().forEach(context -> {
                rows.add(List.of(
                        star(context.name(), current),
                        context.name(),
                        context.get("endpoints").orElse(""),
                        context.get("user").orElse("")));
                var json = all.addObject().put("name", context.name());
                context.settings().forEach(json::put);
            });
            output.print(() -> Json.object().put("current", current).set("contexts", all), () -> screen.table(rows));
        }

        private static String star(String name, String current) {
            return name.equals(current) ? "*" : "";
        }
    }

    @Command(
            description = "Adds or replaces a context. Passwords are not stored.",
            footer = {
                "",
                "Examples:",
                "  meridian context set production --endpoints db1:2379,db2:2379 --cacert ca.pem --user anna"
            })
    static final class Set extends ContextCommand {
        @Parameters(paramLabel = "NAME", description = "The name.")
        private String name = "";

        @Option(
                names = "--endpoints",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Comma-separated endpoints of the cluster.")
        private String endpoints = "";

        @Option(names = "--user", paramLabel = "NAME", description = "User name.")
        private String user = "";

        @Option(names = "--cacert", paramLabel = "FILE", description = "PEM file with the trusted CA certificates.")
        private String authorities = "";

        @Option(names = "--cert", paramLabel = "FILE", description = "PEM file with the client certificate.")
        private String certificate = "";

        @Option(names = "--key", paramLabel = "FILE", description = "PEM file with the certificate's private key.")
        private String key = "";

        @Override
        public void run() {
            Map<String, String> settings = new LinkedHashMap<>();
            settings.put("endpoints", endpoints);
            settings.put("user", user);
            settings.put("cacert", absolute(authorities));
            settings.put("cert", absolute(certificate));
            settings.put("key", absolute(key));
            settings.values().removeIf(String::isEmpty);
            contexts.set(new Contexts.Context(name, settings));
            screen.remark("Set " + name + ". Use it: ./meridian context use " + name);
        }

        /** Later commands may run in another working directory. */
        private static String absolute(String file) {
            return file.isEmpty()
                    ? ""
                    : Path.of(file).toAbsolutePath().normalize().toString();
        }
    }

    @Command(
            description = "Switches to a context, or back to this machine's cluster (local).",
            footer = {"", "Examples:", "  meridian context use production", "  meridian context use local"})
    static final class Use extends ContextCommand {
        @Parameters(paramLabel = "NAME", description = "The context.")
        private String name = "";

        @Override
        public void run() {
            contexts.use(name);
            screen.print("Commands talk to " + name + " now.");
        }
    }

    @Command(
            description = "Deletes a context.",
            footer = {"", "Examples:", "  meridian context delete production"})
    static final class Delete extends ContextCommand {
        @Parameters(paramLabel = "NAME", description = "The context.")
        private String name = "";

        @Override
        public void run() {
            contexts.delete(name);
            screen.print("Deleted " + name + ".");
        }
    }
}
