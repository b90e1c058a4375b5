package meridian.server.sandbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The process that restricts itself, and then becomes the child with {@code execvp}. Its arguments are pairs of an option and a value,
 * {@code --}, and the child's command. {@link Sandboxes} decides everything; this class only makes the system calls.
 *
 * <p>It uses no other class but {@link Libc}, and no lambdas, so that it starts quickly.
 */
final class SandboxMain {
    /** The exit code of a shell that cannot run a command. */
    private static final int CANNOT_RUN = 126;

    private static final int O_PATH_CLOEXEC = 0x280000;
    private static final int RULE_PATH = 1;
    private static final int RULE_PORT = 2;
    private static final int PR_SET_SECCOMP = 22;
    private static final int PR_SET_NO_NEW_PRIVS = 38;
    private static final int SECCOMP_MODE_FILTER = 2;
    private static final int RLIMIT_FSIZE = 1;
    private static final int RLIMIT_NPROC = 6;
    private static final int RLIMIT_LOCKS = 10;
    private static final int SIG_SETMASK = 2;
    private static final int CLOSE_RANGE = 436;
    private static final int CLOSE_RANGE_CLOEXEC = 4;

    private static final long CAPABILITIES_VERSION = 0x20080522;

    /** DAC_OVERRIDE, SETGID and SETUID, with which root's commands change to another user, and NET_BIND_SERVICE. */
    private static final long KEPT_CAPABILITIES = 1 << 1 | 1 << 6 | 1 << 7 | 1 << 10;

    private int ruleset = -1;
    private long parent;
    private long[] filter = {};

    private SandboxMain() {}

    public static void main(String... arguments) throws IOException {
        // Java has decoded the arguments by the locale, which may have lost characters.
        String[] line = new String(Files.readAllBytes(Path.of("/proc/self/cmdline")), StandardCharsets.ISO_8859_1)
                .split("\0", -1);
        int next = line.length - 1 - arguments.length;
        SandboxMain self = new SandboxMain();
        for (; !line[next].equals("--"); next += 2) {
            self.apply(line[next], line[next + 1]);
        }
        self.become(Arrays.copyOfRange(line, next + 1, line.length - 1));
    }

    private void apply(String option, String value) {
        String[] parts = value.split(":", option.equals("path") ? 2 : -1);
        switch (option) {
            case "parent" -> parent = Long.parseLong(value);
            case "leads" -> require(option, value.equals("session") ? Libc.call("setsid") : Libc.call("setpgid"));
            case "nice" -> {
                Libc.call("nice", Long.parseLong(value));
                write("/proc/self/oom_score_adj", "500");
            }
            case "tasks" -> require(option, setLimit(RLIMIT_NPROC, value));
            case "file-size" -> setLimit(RLIMIT_FSIZE, value); // It fails only if the node's own limit is lower.
            case "mark" -> setLimit(RLIMIT_LOCKS, value);
            case "cgroup" -> require(value, write(value, "0"));
            case "ruleset" -> {
                long[] handled = numbers(parts);
                ruleset = require(
                        option,
                        Libc.call(
                                "syscall",
                                Libc.LANDLOCK_CREATE_RULESET,
                                Libc.addressOf(handled),
                                handled.length * (long) Long.BYTES));
            }
            case "seccomp" -> filter = numbers(parts);
            case "path" -> {
                int file = Libc.call("open", addressOf(parts[1]), O_PATH_CLOEXEC);
                // What does not exist needs no rule.
                if (file >= 0) {
                    addRule(value, RULE_PATH, Long.parseLong(parts[0]), file);
                    Libc.call("close", file);
                }
            }
            case "port" -> addRule(value, RULE_PORT, numbers(parts));
            default -> require(option, -1);
        }
    }

    private static int setLimit(int resource, String value) {
        return Libc.call("setrlimit", resource, Libc.addressOf(Long.parseLong(value), Long.parseLong(value)));
    }

    private void addRule(String name, int type, long... attributes) {
        require(name, Libc.call("syscall", Libc.LANDLOCK_ADD_RULE, ruleset, type, Libc.addressOf(attributes)));
    }

    private static long[] numbers(String[] texts) {
        long[] numbers = new long[texts.length];
        for (int i = 0; i < texts.length; i++) {
            numbers[i] = Long.parseLong(texts[i]);
        }
        return numbers;
    }

    private void become(String[] command) {
        if (ruleset >= 0) {
            dropCapabilities();
            require("no_new_privs", Libc.call("prctl", PR_SET_NO_NEW_PRIVS, 1));
            require("Landlock", Libc.call("syscall", Libc.LANDLOCK_RESTRICT_SELF, ruleset));

            require(
                    "seccomp",
                    Libc.call(
                            "prctl",
                            PR_SET_SECCOMP,
                            SECCOMP_MODE_FILTER,
                            Libc.addressOf(filter.length, Libc.addressOf(filter))));
        }
        long[] words = new long[command.length + 1];
        for (int i = 0; i < command.length; i++) {
            words[i] = addressOf(command[i]);
        }
        // The child must inherit neither the files nor the blocked signals of this JVM.
        Libc.call("syscall", CLOSE_RANGE, 3, Integer.MAX_VALUE, CLOSE_RANGE_CLOEXEC);
        Libc.call("sigprocmask", SIG_SETMASK, Libc.addressOf(new long[16]));
        // The command asks for a signal at the node's death, which is too late if that has happened.
        require("the node has ended", Libc.call("getppid") == parent ? 0 : -1);
        Libc.call("execvp", words[0], Libc.addressOf(words));
        System.err.println(command[0].concat(": not found, not executable, or outside the folders of its sandbox"));
        System.exit(CANNOT_RUN);
    }

    /** A child of root could otherwise read the memory of other processes, or load a module into the kernel. */
    private static void dropCapabilities() {
        long header = Libc.addressOf(CAPABILITIES_VERSION);
        // The effective and the permitted ones of the first 32 are in the first word, and the inheritable ones in the
        // second.
        long sets = Libc.addressOf(0, 0, 0);
        require("capget", Libc.call("capget", header, sets));
        long kept = Libc.wordAt(sets) & (KEPT_CAPABILITIES << Integer.SIZE | KEPT_CAPABILITIES);
        require(
                "capset",
                Libc.call(
                        "capset", header, Libc.addressOf(kept, Libc.wordAt(sets + Long.BYTES) & KEPT_CAPABILITIES, 0)));
    }

    private static int write(String file, String text) {
        int descriptor = Libc.call("open", addressOf(file), 1);
        int written = Libc.call("write", descriptor, addressOf(text), text.length());
        Libc.call("close", descriptor);
        return written;
    }

    private static long addressOf(String text) {
        return Libc.addressOf(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static int require(String step, int result) {
        if (result < 0) {
            System.err.println("failed to set up the sandbox: ".concat(step));
            System.exit(CANNOT_RUN);
        }
        return result;
    }
}
