package meridian.cli.local;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.cli.Contexts;
import meridian.command.CommandContext;
import meridian.command.Remote;
import meridian.command.Screen;
import meridian.component.Component;

/**
 * A Meridian installation and its JVM command lines; the launcher identifies it by system properties.
 *
 * @param home the default folder for state: the project's, or one of the user's
 * @param build the folder in which the launcher assembled the build
 * @param data the default folder of local clusters
 * @param endpoint the node that commands use if there is no local cluster and no other is named
 * @param components the components that its nodes run
 */
public record Installation(Path home, Path build, Path data, String endpoint, List<Component<?>> components) {
    public static final String DATA = "MERIDIAN_DATA";
    public static final String ENDPOINTS = "MERIDIAN_ENDPOINTS";

    private static final String HOME = "meridian.home";
    private static final String BUILD = "meridian.build";
    private static final String COMMAND = "meridian.command";
    private static final String NODE = "node";
    private static final String TOOL = "tool";
    private static final String NODE_MAIN = "meridian.main.NodeMain";
    private static final String TOOL_MAIN = "meridian.main.Main";

    /** The serial collector costs the least CPU and memory, and its pauses are short on a small heap. */
    private static final List<String> SMALL_NODE =
            List.of("-XX:+UseSerialGC", "-Xms128m", "-Xmx640m", "-XX:MaxDirectMemorySize=256m");

    public Installation(Path home, Path build, List<Component<?>> components) {
        this(home, build, home.resolve("data"), "127.0.0.1:" + ClusterPlan.BASE_PORT_DEFAULT, components);
    }

    public static Installation current(List<Component<?>> components) {
        Installation usual = new Installation(folder(HOME), folder(BUILD), components);
        return Machine.variable(DATA)
                .filter(data -> !data.isEmpty())
                .map(data -> new Installation(
                        usual.home, usual.build, Path.of(data).toAbsolutePath(), usual.endpoint, components))
                .orElse(usual);
    }

    /** The context that the CLI gives to its own commands. */
    public interface Context extends CommandContext {
        Installation installation();

        Contexts contexts();

        /** Returns a connection to this node, whatever the user's context and variables say. */
        Remote remote(Address node, Optional<Remote.ClientTls> tls);
    }

    /** Returns the installation in which one of the CLI's own commands runs. */
    public static Installation of(CommandContext context) {
        return ((Context) context).installation();
    }

    private static Path folder(String property) {
        return Path.of(System.getProperty(property, "")).toAbsolutePath();
    }

    /** The command name that users type. */
    public static String calledAs() {
        return System.getProperty(COMMAND, Screen.COMMAND);
    }

    /** The command line of a node that shares the machine with others. Its {@code options} override the defaults. */
    public List<String> node(List<String> options, Path configuration) {
        List<String> all = Stream.concat(SMALL_NODE.stream(), options.stream()).toList();
        return java(NODE, cached(NODE, all), NODE_MAIN, List.of(configuration.toString()));
    }

    /** The command line of a command. */
    public List<String> command(List<String> arguments) {
        return java(TOOL, cached(TOOL, List.of()), TOOL_MAIN, arguments);
    }

    /** As above, as an AOT training run. {@code launch.sh} renames the cache when it is complete. */
    public List<String> recordedCommand(List<String> arguments) {
        return java(TOOL, List.of("-XX:AOTCacheOutput=" + cache(TOOL) + ".new"), TOOL_MAIN, arguments);
    }

    private Path cache(String kind) {
        return build.resolve(kind + ".aot");
    }

    private List<String> cached(String kind, List<String> options) {
        List<String> all = new ArrayList<>(options);
        if (cache(kind).toFile().exists()) {
            all.addFirst("-XX:AOTCache=" + cache(kind));
        }
        return all;
    }

    private List<String> java(String kind, List<String> options, String main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(
                List.of("-cp", build.resolve("lib").resolve("meridian.jar").toString()));
        command.add("-Djava.library.path=" + build.resolve("native"));
        command.add("-D" + HOME + "=" + home);
        command.add("-D" + BUILD + "=" + build);
        command.add("@" + build.resolve(kind + ".options"));
        command.addAll(options);
        command.add(main);
        command.addAll(arguments);
        return command;
    }
}
