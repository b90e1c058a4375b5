package meridian.autoscale.process;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.autoscale.spec.ProcessSpec;
import meridian.server.ChildCommand;
import meridian.server.sandbox.Sandbox;

/** Builds the command line and the environment of an instance. */
final class Launcher {

    /**
     * The wrapper may run as root, so variables such as LD_PRELOAD pass it under a prefix, which this script removes. As
     * arguments every user of the machine could read them.
     */
    private static final String ENTRY = """
            for _name in $1; do eval "export $_name=\\"\\$_INSTANCE_$_name\\""; unset "_INSTANCE_$_name"; done
            cd "$2" && shift 2 && exec "$@"
            """;

    private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");
    private static final Set<String> INHERITED = Set.of("PATH", "LANG", "TZ");

    private Launcher() {}

    /** @param assigned the variables that differ between instances */
    static ProcessBuilder builder(ProcessSpec spec, Map<String, String> assigned, Optional<String> user) {
        Map<String, String> variables = new TreeMap<>(assigned);
        spec.env().forEach((name, value) -> variables.put(name, substitute(value, assigned)));
        List<String> command = Stream.concat(
                        Stream.of("sh", "-c", ENTRY, "sh", String.join(" ", variables.keySet()), spec.directory()),
                        spec.command().stream().map(word -> substitute(word, variables)))
                .toList();
        ProcessBuilder builder = new ProcessBuilder(ChildCommand.stoppingItsGroup(user, command));
        builder.environment().keySet().retainAll(INHERITED);
        variables.forEach((name, value) -> builder.environment().put("_INSTANCE_" + name, value));
        return builder.directory(new File("/")).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    /** Declares what an instance may access. It serves clients, so it connects to anything. */
    static void confine(Sandbox sandbox, ProcessSpec spec, int port) {
        Path directory = Path.of(spec.directory());
        sandbox.inOwnSession()
                .connectAnywhere()
                .bind(port, 1)
                .programsInPath()
                .program(spec.command().getFirst(), directory);
        if (directory.getParent() != null) {
            sandbox.read(directory);
        }
        ProcessSpec.Allowance more = spec.sandbox();
        if (more != null) {
            more.read().stream().map(Path::of).forEach(sandbox::read);
            more.write().stream().map(Path::of).forEach(sandbox::writeAnything);
            more.ports().forEach(each -> sandbox.bind(each, 1));
            sandbox.cpus(more.cpus()).tasks(more.tasks());
        }
    }

    /** As in Kubernetes, an unknown variable is left as it is. */
    private static String substitute(String text, Map<String, String> variables) {
        return VARIABLE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(variables.getOrDefault(found.group(1), found.group())));
    }
}
