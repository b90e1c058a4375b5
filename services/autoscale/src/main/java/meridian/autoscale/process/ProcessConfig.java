package meridian.autoscale.process;

import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The section {@code autoscale.process}. */
public record ProcessConfig(
        boolean enabled, int instancesMax, int firstPort, int lastPort, Optional<String> user, long logBytes) {
    private static final Kind<Integer> PORT = Kinds.number("a port from 1024", 1024, 65_535);

    public ProcessConfig {
        if (firstPort > lastPort) {
            throw new IllegalArgumentException("first-port is greater than last-port");
        }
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
                        "The size at which a target's log is rotated. One older file is kept."));
    }
}
