package meridian.autoscale.process;

import java.io.File;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.autoscale.spec.ProcessSpec;

/** Builds the command line and the environment of an instance. */
final class Launcher {
    /**
     * Leaves a shell in the instance's process group that waits for the end of standard input, which comes when the main
     * process has exited or the node has died. Unlike a parent-death signal it reaches children too, and its SIGTERM lets
     * {@code docker run} stop its container.
     */
    private static final String WRAPPER = """
            exec 3<&0 </dev/null >&2
            ( (trap '' TERM; read -r _ <&3; kill -s TERM 0; sleep 2; kill -s KILL 0) >/dev/null 2>&1 & )
            user=$1; shift
            [ -z "$user" ] || set -- setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups "$@"
            exec "$@" 3<&-
            """;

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
        ProcessBuilder builder = new ProcessBuilder(Stream.of(
                        Stream.of("setsid", "sh", "-c", WRAPPER, "sh", user.orElse("")),
                        Stream.of("sh", "-c", ENTRY, "sh", String.join(" ", variables.keySet()), spec.directory()),
                        spec.command().stream().map(word -> substitute(word, variables)))
                .flatMap(words -> words)
                .toList());
        builder.environment().keySet().retainAll(INHERITED);
        variables.forEach((name, value) -> builder.environment().put("_INSTANCE_" + name, value));
        return builder.directory(new File("/")).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    /** As in Kubernetes, an unknown variable is left as it is. */
    private static String substitute(String text, Map<String, String> variables) {
        return VARIABLE.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(variables.getOrDefault(found.group(1), found.group())));
    }
}
