package meridian.registry.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.command.CommandEntry;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.Screen;
import meridian.command.Text;
import meridian.registry.catalog.Health;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian service}. */
public final class ServiceCommands {
    private ServiceCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                        "service",
                        "Registers and finds services in the registry.",
                        () -> List.of(
                                CommandEntry.of("list", () -> new ListServices()),
                                CommandEntry.of("show", () -> new Show()),
                                CommandEntry.of("register", () -> new Register()),
                                CommandEntry.of("delete", () -> new Deregister())
                                        .alias("deregister"),
                                CommandEntry.of("watch", () -> new Watch()),
                                CommandEntry.of("run", () -> new RunCommand())))
                .suggestedFor("consul", "registry");
    }

    private static String healthPath(String service, String region) {
        return "health/service/" + RegistryClient.encode(service) + "?dc=" + region;
    }

    private static Health health(JsonNode entry) {
        return Health.worst(
                entry.path("Checks").findValuesAsText("Status").stream().map(Health::parse));
    }

    /** ID, region, node, address and status. */
    private static List<String> describe(JsonNode entry) {
        String address = entry.at("/Service/Address").asText();
        return List.of(
                entry.at("/Service/ID").asText(),
                entry.at("/Node/Datacenter").asText(),
                entry.at("/Node/Node").asText(),
                new Address(
                                address.isEmpty() ? entry.at("/Node/Address").asText() : address,
                                entry.at("/Service/Port").asInt())
                        .toString(),
                health(entry).label());
    }

    private static String joined(JsonNode texts) {
        return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }

    private static JsonNode read(RegistryClient client, String path, Screen screen) {
        RegistryClient.Response response = client.get(path);
        if (response.stale()) {
            screen.remark("The node has no leader, so this may be stale: " + path);
        }
        return response.json();
    }

    @Command(
            description = "Lists the services, with their healthy instances in each region.",
            footer = {"", "Examples:", "  meridian service list --region eu"})
    private static final class ListServices extends ServiceCommand {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        int run(RegistryClient client, List<String> regions) {
            List<JsonNode> services = new ArrayList<>();
            for (String region : regions) {
                read(client, "catalog/services?dc=" + region, screen).forEachEntry((name, tags) -> {
                    JsonNode entries = client.get(healthPath(name, region)).json();
                    services.add(Json.object()
                            .put("service", name)
                            .put("region", region)
                            .put("instances", entries.size())
                            .put(
                                    "healthy",
                                    entries.valueStream()
                                            .filter(entry -> health(entry) != Health.CRITICAL)
                                            .count())
                            .set("tags", tags));
                });
            }
            services.sort(Comparator.comparing(each -> each.path("service").asText()));
            output.print(
                    () -> Json.array().addAll(services),
                    () -> screen.table(
                            "SERVICE REGION HEALTHY TAGS",
                            services.stream()
                                    .map(each -> List.of(
                                            each.path("service").asText(),
                                            each.path("region").asText(),
                                            each.path("healthy") + "/" + each.path("instances"),
                                            joined(each.path("tags"))))));
            return ExitCode.OK;
        }
    }

    @Command(
            description = "Shows a service's instances and their failing checks.",
            footer = {"", "Examples:", "  meridian service show web"})
    private static final class Show extends ServiceCommand {
        @Parameters(paramLabel = "NAME", description = "The service's name.")
        private String name = "";

        @Mixin
        private final Output output = new Output(screen);

        @Override
        int run(RegistryClient client, List<String> regions) {
            List<JsonNode> entries = regions.stream()
                    .flatMap(region ->
                            read(client, healthPath(name, region), screen).valueStream())
                    .toList();
            if (entries.isEmpty()) {
                throw new Failure("Service \"" + name + "\" has no instances.");
            }
            if (!output.isTable()) {
                output.print(Json.array().addAll(entries));
                return ExitCode.OK;
            }
            screen.table(
                    "ID REGION NODE ADDRESS STATUS TAGS",
                    entries.stream()
                            .map(entry -> Stream.concat(
                                            describe(entry).stream(), Stream.of(joined(entry.at("/Service/Tags"))))
                                    .toList()));
            entries.stream()
                    .flatMap(entry -> entry.path("Checks").valueStream())
                    .filter(check -> !check.path("Status").asText().equals(Health.PASSING.label()))
                    .distinct()
                    .forEach(check -> screen.print(Text.printable("Check %s on %s is %s: %s"
                            .formatted(
                                    check.path("CheckID").asText(),
                                    check.path("Node").asText(),
                                    check.path("Status").asText(),
                                    (check.path("Output").asText() + " "
                                                    + check.path("Notes").asText())
                                            .strip()))));
            return ExitCode.OK;
        }
    }

    @Command(
            description = "Registers an instance of a service.",
            footer = {"", "Examples:", "  meridian service register web --address 10.0.0.7 --port 8080 --http /health"})
    private static final class Register extends ServiceCommand {
        @Mixin
        private InstanceOptions instance = new InstanceOptions();

        @Override
        int run(RegistryClient client, List<String> regions) throws IOException {
            JsonNode definition = instance.definition(client);
            client.register(definition, regions.getFirst());
            screen.print("Registered instance " + definition.path("ID") + " in " + regions.getFirst() + ".");
            return ExitCode.OK;
        }
    }

    @Command(
            description = "Deregisters an instance, with its checks.",
            footer = {"", "Examples:", "  meridian service delete web web-10.0.0.7-8080"})
    private static final class Deregister extends ServiceCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The service's name.")
        private String name = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "ID",
                description = "The instance's ID; not needed if there is only one.")
        private String id = "";

        @Option(names = "--all", description = "Deregisters all instances that match.")
        private boolean all;

        @Override
        int run(RegistryClient client, List<String> regions) {
            List<List<String>> found = regions.stream()
                    .flatMap(region -> client.get(healthPath(name, region) + "&consistent")
                            .json()
                            .valueStream())
                    .map(ServiceCommands::describe)
                    .filter(instance -> id.isEmpty() || instance.getFirst().equals(id))
                    .toList();
            if (found.isEmpty() || (found.size() > 1 && !all)) {
                throw new Failure(
                        found.isEmpty()
                                ? "There is no such instance."
                                : found.size() + " instances match: give an ID, --region or --all.");
            }
            for (List<String> instance : found) {
                client.put(
                        "catalog/deregister",
                        Json.object()
                                .put("ServiceID", instance.get(0))
                                .put("Datacenter", instance.get(1))
                                .put("Node", instance.get(2))
                                .toString());
                screen.print("Deregistered instance \"" + Text.printable(instance.getFirst()) + "\".");
            }
            return ExitCode.OK;
        }
    }

    @Command(
            description = "Prints a service's instances, and then each change.",
            footer = {"", "Examples:", "  meridian service watch web"})
    private static final class Watch extends ServiceCommand {
        @Parameters(paramLabel = "NAME", description = "The service's name.")
        private String name = "";

        @Option(names = "--count", paramLabel = "N", description = "Exits after this many lines.")
        private long count = Long.MAX_VALUE;

        @Override
        int run(RegistryClient client, List<String> regions) {
            String path = healthPath(name, regions.size() > 1 ? "*" : regions.getFirst()) + "&wait=10s&index=";
            Map<List<String>, String> known = Map.of();
            for (long index = 0; count > 0; ) {
                RegistryClient.Response response = client.get(path + index);
                Map<List<String>, String> current = new LinkedHashMap<>();
                response.json()
                        .valueStream()
                        .map(ServiceCommands::describe)
                        .forEach(row -> current.put(row.subList(0, row.size() - 1), row.getLast()));
                for (List<String> instance : Stream.concat(known.keySet().stream(), current.keySet().stream())
                        .distinct()
                        .toList()) {
                    if (!Objects.equals(known.get(instance), current.get(instance)) && count-- > 0) {
                        screen.print(Text.printable(
                                String.join(" ", instance) + " " + current.getOrDefault(instance, "deregistered")));
                    }
                }
                known = current;
                index = response.index();
            }
            return ExitCode.OK;
        }
    }
}
