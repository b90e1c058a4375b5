package meridian.server;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Wraps the command line of a child process, so that the process runs as its own user and ends when the node dies. */
public final class ChildCommand {
    /** Takes a user, the options of {@code setpriv}, and the command. Only root can run it. */
    private static final String AS_USER = """
            user=$1; shift
            exec setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups "$@"
            """;

    /** Takes the node's process id and the command. If the node has died before the signal was requested, none would ever arrive. */
    private static final String IF_NODE_LIVES = "[ $PPID = $1 ] && shift && exec \"$@\"";

    private ChildCommand() {}

    /**
     * Returns a command whose process gets the signal when the thread that has started it ends. It needs the {@code setpriv} of
     * util-linux.
     *
     * @param signal such as {@code KILL}
     * @param user empty for the node's own
     */
    public static List<String> signalled(String signal, Optional<String> user, List<String> command) {
        String node = Long.toString(ProcessHandle.current().pid());
        return asUser(
                user, List.of("--pdeathsig", signal), join(List.of("sh", "-c", IF_NODE_LIVES, "sh", node), command));
    }

    /**
     * Returns a command for a program that we do not know. A parent-death signal would not reach its children, so its whole process
     * group gets SIGTERM and then SIGKILL when it has exited or the node has died. It cannot use standard input or output, and needs a
     * sandbox, which makes it the leader of a group.
     *
     * @param lease if present, the group is also stopped when the node has written no byte to it for so long, even if the node is suspended
     */
    public static List<String> stoppingItsGroup(Optional<String> user, Optional<Duration> lease, List<String> command) {
        String waiting = lease.map(time ->
                        "while [ -n \"$(timeout -s KILL " + time.toSeconds() + " head -c 1 <&3)\" ]; do :; done")
                .orElse("read -r _ <&3");
        // It leaves a shell in the process group, which reads standard input, and then stops the group.
        String script = """
                exec 3<&0 </dev/null >&2
                ( (trap '' TERM; %s; kill -s TERM 0; sleep 2; kill -s KILL 0) >/dev/null 2>&1 & )
                exec "$@" 3<&-
                """.formatted(waiting);
        return join(List.of("sh", "-c", script, "sh"), asUser(user, List.of(), command));
    }

    /** @param user empty for the node's own */
    public static List<String> asUser(Optional<String> user, List<String> command) {
        return asUser(user, List.of(), command);
    }

    /** Returns whether {@link #signalled} works on this machine. The {@code setpriv} of BusyBox lacks the option. */
    static boolean canSignal() throws InterruptedException {
        try {
            return new ProcessBuilder(signalled("KILL", Optional.empty(), List.of("true")))
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private static List<String> asUser(Optional<String> user, List<String> options, List<String> command) {
        List<String> arguments = join(options, join(List.of("--"), command));
        if (user.isPresent()) {
            return join(List.of("sh", "-c", AS_USER, "sh", user.get()), arguments);
        }
        return options.isEmpty() ? command : join(List.of("setpriv"), arguments);
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
