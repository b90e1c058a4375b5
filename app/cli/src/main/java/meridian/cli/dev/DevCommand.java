package meridian.cli.dev;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.cli.ConfigProblems;
import meridian.cli.local.Installation;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.NodeFile;
import meridian.cli.local.OwnerSecret;
import meridian.command.BaseCommand;
import meridian.command.Failure;
import meridian.command.Screen;
import meridian.component.ClientProtocol;
import meridian.component.Component;
import meridian.component.PortSpec;
import meridian.node.FolderLock;
import meridian.node.NodeConfig;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.server.sandbox.Sandboxes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Runs one node in the foreground, for development and tests.",
        footer = {
            "",
            "All protocols are in plain text, on their default ports or, if those are taken,",
            "on free ones. With a command it runs that with the variables of `meridian env`,",
            "and exits with its exit code.",
            "",
            "Examples:",
            "  meridian dev",
            "  meridian dev --port 0 -- npm test",
            "  meridian dev --only kafka,s3 --topic orders:3 --bucket photos"
        })
public final class DevCommand extends BaseCommand implements Callable<Integer> {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String ADMIN = "console";
    private static final int CLIENT_PORT = 2379;
    private static final int ADMIN_PORT = 2381;
    private static final int PORT_MAX = 65_530;
    private static final int CLEANUP_SECONDS_MAX = 30;

    @Option(
            names = "--only",
            paramLabel = "PROTOCOL",
            split = ",",
            description = "The protocols to serve (default: MERIDIAN_ONLY, or all).")
    private List<String> only = List.of();

    @Option(
            names = "--port",
            paramLabel = "[PROTOCOL=]PORT",
            split = ",",
            description =
                    "The port of a protocol or the console, such as s3=4566. 0 selects a free port; --port 0 does so for all protocols. (default: MERIDIAN_PORTS)")
    private List<String> ports = List.of();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Keep the data in this folder (default: a temporary one, deleted at exit).")
    private @Nullable Path data;

    @Option(names = "--config", paramLabel = "FILE", description = "More settings for the node.")
    private @Nullable Path config;

    @Option(names = "--app", paramLabel = "FILE", description = "Apply this application file, without its placement.")
    private @Nullable Path app;

    @Option(
            names = "--allow-insecure",
            description =
                    "Listen on all addresses, WITHOUT TLS OR LOGIN, as a container with published ports needs (default: MERIDIAN_ALLOW_INSECURE).")
    private boolean insecure;

    @Option(
            names = "--advertised-host",
            paramLabel = "HOST",
            description = "The name by which clients reach it (default: MERIDIAN_ADVERTISED_HOST, or 127.0.0.1).")
    private @Nullable String advertisedHost;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "When ready, print the variables on standard output: shell, dotenv, json or spring.")
    private @Nullable EnvFormat output;

    @Parameters(paramLabel = "COMMAND", description = "A command to run, after --.")
    private List<String> command = List.of();

    private final Map<ClientProtocol.DevOption, OptionSpec> protocolOptions = new HashMap<>();
    private final Installation installation;
    private final List<Component<?>> components;
    private final Function<String, Optional<String>> environment;

    private DevCommand(Installation installation, Function<String, Optional<String>> environment) {
        this.installation = installation;
        this.components = installation.components();
        this.environment = name -> environment.apply(name).filter(value -> !value.isEmpty());
    }

    /** With the options that the protocols declare. */
    public static CommandLine create(Installation installation, Function<String, Optional<String>> environment) {
        DevCommand dev = new DevCommand(installation, environment);
        CommandLine line = new CommandLine(dev);
        dev.protocols().flatMap(protocol -> protocol.devOptions().stream()).forEach(option -> {
            OptionSpec spec = OptionSpec.builder("--" + option.name())
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .paramLabel(option.label())
                    .description(option.description() + " Repeatable (default: the list in " + option.variable() + ").")
                    .build();
            line.getCommandSpec().addOption(spec);
            dev.protocolOptions.put(option, spec);
        });
        return line;
    }

    private Stream<ClientProtocol> protocols() {
        return components.stream().flatMap(component -> component.protocol().stream());
    }

    private List<String> orVariable(@Nullable List<String> given, String variable) {
        return given != null && !given.isEmpty()
                ? given
                : environment
                        .apply(variable)
                        .map(list -> List.of(list.split(" *, *", -1)))
                        .orElse(List.of());
    }

    private List<String> values(ClientProtocol.DevOption option) {
        return orVariable(Objects.requireNonNull(protocolOptions.get(option)).getValue(), option.variable());
    }

    @Override
    public Integer call() throws IOException {
        Path folder = data == null
                ? Path.of(
                        System.getProperty("java.io.tmpdir"),
                        OwnerSecret.DEV_PREFIX
                                + Long.toHexString(Machine.randomness().nextLong()))
                : data.toAbsolutePath().normalize();
        CountDownLatch cleaned = new CountDownLatch(1);
        // After a signal the process exits as soon as its shutdown hooks have returned.
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> await(cleaned)));
        try (PortReservations reservations = new PortReservations(Machine.randomness())) {
            return run(plan(folder, reservations));
        } finally {
            if (data == null) {
                Sandboxes.delete(folder);
            }
            cleaned.countDown();
        }
    }

    private static void await(CountDownLatch cleaned) {
        try {
            cleaned.await(CLEANUP_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private DevPlan plan(Path folder, PortReservations reservations) {
        boolean exposed = insecure
                || environment
                        .apply("MERIDIAN_ALLOW_INSECURE")
                        .filter("true"::equals)
                        .isPresent();
        String host = exposed ? "0.0.0.0" : LOOPBACK;
        List<String> selected = selected();
        Map<String, Integer> wanted = wantedPorts();
        List<DevPlan.Served> served = new ArrayList<>();
        PortChoice choose = (name, usual, count) -> {
            int port = wanted.getOrDefault(name, 0);
            boolean preferUsual = !wanted.containsKey(name) && !wanted.containsKey("");
            return new Address(
                    host,
                    port == 0
                            ? reservations.preferring(new Address(host, preferUsual ? usual : 0), count)
                            : reservations.exactly(name, new Address(host, port), count));
        };
        for (Component<?> component : components) {
            component
                    .protocol()
                    .filter(protocol -> selected.contains(protocol.name()))
                    .ifPresent(protocol -> {
                        PortSpec spec = component.ports().isEmpty()
                                ? PortSpec.of(CLIENT_PORT, true)
                                : component.ports().getFirst();
                        served.add(new DevPlan.Served(
                                component,
                                protocol,
                                choose.port(protocol.name(), spec.usual(), spec.count()),
                                auxiliaryPorts(component)
                                        .collect(Collectors.toMap(
                                                port -> port, port -> choose.port(port.nameOr(""), port.usual(), 1)))));
                    });
        }
        Supplier<Address> unlisted = () -> new Address(LOOPBACK, reservations.preferring(new Address(LOOPBACK, 0), 1));
        return new DevPlan(
                folder,
                served,
                served.stream()
                        .filter(each -> each.component().ports().isEmpty())
                        .map(DevPlan.Served::listen)
                        .findFirst()
                        .orElseGet(unlisted),
                unlisted.get(),
                choose.port(ADMIN, ADMIN_PORT, 1),
                advertisedHost(),
                application().flatMap(DevApplication::name),
                this::values);
    }

    private static Stream<PortSpec> auxiliaryPorts(Component<?> component) {
        return component.ports().stream().filter(PortSpec::isAuxiliary);
    }

    private String advertisedHost() {
        String host = Optional.ofNullable(advertisedHost)
                .or(() -> environment.apply("MERIDIAN_ADVERTISED_HOST"))
                .orElse(LOOPBACK);
        if (!host.matches("[\\w.:-]+")) {
            throw new Failure("--advertised-host '" + host + "' is not a host name or an IP address.");
        }
        return host;
    }

    private interface PortChoice {
        Address port(String name, int usual, int count);
    }

    private List<String> selected() {
        List<String> known = protocols().map(ClientProtocol::name).toList();
        List<String> given = orVariable(only, "MERIDIAN_ONLY");
        given.forEach(name -> requireKnown("--only", name, known));
        List<String> selected = given.isEmpty() ? known : given;
        protocols()
                .filter(protocol -> !selected.contains(protocol.name()))
                .forEach(protocol -> protocol.devOptions().stream()
                        .filter(option -> !values(option).isEmpty())
                        .forEach(option -> {
                            throw new Failure("--" + option.name() + " needs " + protocol.name() + " in --only.");
                        }));
        return selected;
    }

    /** By name; the empty name stands for all. */
    private Map<String, Integer> wantedPorts() {
        Map<String, Integer> wanted = new HashMap<>();
        for (String each : orVariable(ports, "MERIDIAN_PORTS")) {
            String[] parts = each.split("=", 2);
            if (each.equals("0")) {
                wanted.put("", 0);
            } else if (parts.length == 2 && parts[1].matches("\\d{1,5}") && Integer.parseInt(parts[1]) <= PORT_MAX) {
                requireKnown(
                        "--port",
                        parts[0],
                        Stream.of(
                                        protocols().map(ClientProtocol::name),
                                        components.stream()
                                                .flatMap(DevCommand::auxiliaryPorts)
                                                .map(port -> port.nameOr("")),
                                        Stream.of(ADMIN))
                                .flatMap(names -> names)
                                .toList());
                int port = Integer.parseInt(parts[1]);
                if (port != 0 && wanted.containsValue(port)) {
                    throw new Failure("--port: " + port + " is given twice.");
                }
                wanted.put(parts[0], port);
            } else {
                throw new Failure(
                        "--port " + each + " must be 0, or PROTOCOL=PORT with a port up to " + PORT_MAX + ".");
            }
        }
        return wanted;
    }

    private static void requireKnown(String option, String name, List<String> known) {
        if (!known.contains(name)) {
            throw new Failure(
                    option + ": unknown protocol '" + name + "'. Choose from " + String.join(", ", known) + ".");
        }
    }

    private int run(DevPlan plan) throws IOException {
        requireOwnFolder(plan);
        Seeding seeding = new Seeding(plan);
        String yaml = configuration(plan);
        NodeConfig node;
        try {
            node = NodeConfig.read(
                    yaml,
                    plan.folder(),
                    Stream.concat(components.stream(), Stream.of(seeding)).toList());
        } catch (InvalidConfigException e) {
            throw new Failure(ConfigProblems.describe(config == null ? plan.file() : config, e));
        }
        Path temporary = plan.folder().resolve("tmp");
        disk.createPrivateFolder(node.node().data());
        disk.createPrivateFolder(temporary);
        disk.replace(plan.file(), yaml.getBytes(StandardCharsets.UTF_8));
        disk.hide(plan.file());
        LocalCluster.createSecret(plan.folder(), disk);
        // For the native libraries that this process and its children unpack.
        System.setProperty("java.io.tmpdir", temporary.toString());
        node.openPorts()
                .forEach(
                        port -> screen.remark("WARNING: " + port + " is open to other machines WITHOUT TLS OR LOGIN."));
        return new DevRun(plan, command, screen).run(node, seeding, () -> {
            application().ifPresent(file -> file.apply(plan));
            announce(plan);
        });
    }

    private Optional<DevApplication> application() {
        return Optional.ofNullable(app).map(file -> new DevApplication(file, installation, screen, disk));
    }

    private void requireOwnFolder(DevPlan plan) {
        if (disk.find(plan.folder()).filter(found -> !found.isFolder()).isPresent()) {
            throw new Failure("--data " + plan.folder() + " is not a directory.");
        }
        if (FolderLock.holder(plan.folder().resolve(DevPlan.NODE)).isPresent()) {
            throw new Failure("Another process is using " + plan.folder() + ".");
        }
        if (disk.list(plan.folder()).stream()
                .anyMatch(file -> file.toString().endsWith(".yaml") && !file.equals(plan.file()))) {
            throw new Failure(plan.folder() + " holds other configuration files: give dev a folder of its own.");
        }
    }

    private String configuration(DevPlan plan) throws IOException {
        ObjectMapper yaml = NodeFile.YAML;
        ObjectNode file = plan.configuration(components);
        application().filter(_ -> !plan.admin().isWildcard()).ifPresent(each -> each.configure(file));
        if (config != null
                && yaml.readTree(Refusal.unlessReadable("--config", config, disk, Function.identity()))
                        instanceof ObjectNode more) {
            yaml.readerForUpdating(file).readValue(more);
        }
        return yaml.writeValueAsString(file);
    }

    /** Standard output belongs to the command, or to the variables. */
    private void announce(DevPlan plan) {
        Screen messages =
                command.isEmpty() && output == null ? screen : new Screen(screen.err(), screen.err(), screen.command());
        messages.table(plan.table());
        if (output != null) {
            screen.print(output.format(
                    output == EnvFormat.spring ? plan.collect(ClientProtocol::springProperties) : plan.variables()));
        }
        messages.print("Meridian is ready.");
    }
}
