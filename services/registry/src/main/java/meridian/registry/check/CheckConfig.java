package meridian.registry.check;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** The section {@code registry.checks}. */
public record CheckConfig(boolean scripts, Optional<Path> authorities, int concurrentMax, List<Path> readable) {
    public static final String SCRIPTS_DISABLED =
            "Scripts are disabled on this node; set registry.checks.scripts to enable them.";

    public static CheckConfig read(Fields fields) {
        return new CheckConfig(
                fields.value(
                        "scripts",
                        Kinds.YES_OR_NO,
                        "false",
                        "Allows script checks. They run in a sandbox, as the node's user; registering one requires the root role, or the owner's secret while access control is off."),
                fields.optional(
                                "authorities",
                                Kinds.FILE,
                                "The CA certificates that checks over TLS trust, instead of Java's.")
                        .map(fields.folder()::resolve),
                fields.value(
                        "concurrent-max",
                        Kinds.COUNT,
                        "1024",
                        "Maximum concurrent probes of this node; one service gets a quarter. Beyond it a check is skipped, and keeps its status."),
                fields
                        .values(
                                "read",
                                Kinds.FILE,
                                "",
                                "Files and folders that scripts may read, besides the system's and the folder of their program.")
                        .stream()
                        .map(fields.folder()::resolve)
                        .toList());
    }
}
