package meridian.run.local;

import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/**
 * The section {@code autoscale.process}.
 *
 * @param memoryMax 0 for the default
 * @param cpusMax 0 for the default
 */
public record ProcessConfig(
        boolean enabled,
        int instancesMax,
        int firstPort,
        int lastPort,
        Optional<String> user,
        long logBytes,
        long memoryMax,
        int cpusMax,
        Isolation isolation,
        String containerRuntime,
        List<String> containerOptions) {
    public enum Isolation {
        AUTO,
        REQUIRED,
        OFF
    }

    private static final Kind<Integer> PORT = Kinds.number("a port from 1024", 1024, 65_535);

    public ProcessConfig {
        if (firstPort > lastPort) {
            throw new IllegalArgumentException("first-port is greater than last-port");
        }
    }

    /** Returns the problem of a region in which no node has {@link #enabled}. */
    public static String disabledIn(String region) {
        return "no node in the region " + region
                + " runs programs: set autoscale.process.enabled in the nodes' configuration, and restart them";
    }

    public static ProcessConfig read(Fields fields) {
        return new ProcessConfig(
                fields.value(
                        "enabled",
                        Kinds.YES_OR_NO,
                        "false",
                        "Whether this node runs instances. The root role can then run any command here; while access control is off, that needs the owner's secret."),
                fields.value("instances-max", Kinds.COUNT, "32", "The maximum instances of all targets on this node."),
                fields.value("first-port", PORT, "20000", "The lowest port that is assigned to an instance."),
                fields.value("last-port", PORT, "29999", "The highest one."),
                fields.value(
                        "user",
                        Kinds.NAME.orNothing(),
                        "",
                        "The operating system user of the instances; the node must run as root. Empty: the node's user."),
                fields.value(
                        "log-max",
                        Kinds.BYTES,
                        "4MiB",
                        "The size at which a target's log is rotated. One older file is kept."),
                fields.value(
                        "memory-max",
                        Kinds.BYTES_OR_NONE,
                        "0",
                        "The sum of `memory` of the instances and runs on this node. 0: three quarters of the machine's memory."),
                fields.value(
                        "cpus-max", Kinds.COUNT_OR_NONE, "0", "The sum of their `cpus`. 0: the machine's processors."),
                fields.value(
                        "isolation",
                        Kind.oneOf(Isolation.class),
                        "auto",
                        "Gives the processes of applications their own network, process table and `/tmp`. Where that is not possible, `auto` runs builds in the node's sandbox, and `required` runs nothing."),
                fields.value(
                        "container-runtime",
                        Kinds.TEXT,
                        "podman",
                        "The program of Podman, which runs the images of applications. The runner of the Debian package uses the one in its PATH."),
                fields.values("container-options", Kinds.TEXT, "More options for its command `run`."));
    }
}
