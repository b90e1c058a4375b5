package meridian.server.sandbox;

import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * A node's settings for its child processes.
 *
 * @param memoryMax 0 for the default
 */
public record SandboxConfig(Mode mode, long memoryMax) {
    public static final SandboxConfig DEFAULT = new SandboxConfig(Mode.AUTO, 0);

    public enum Mode {
        AUTO,
        REQUIRED,
        OFF
    }

    public static SandboxConfig read(Fields fields) {
        return new SandboxConfig(
                fields.value(
                        "sandbox",
                        Kind.oneOf(Mode.class),
                        "auto",
                        "Confines child processes with Landlock. `auto` uses what the kernel has, `required` starts none unless it restricts files, ports and signals, and with `off` they have all rights of the node's user."),
                fields.value(
                        "child-memory-max",
                        Kinds.BYTES_OR_NONE,
                        "0",
                        "The most memory of one child process with its descendants, such as a database. With 0 it is three quarters of the machine's."));
    }
}
