package meridian.main;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import meridian.base.Machine;
import meridian.node.NodeConfig;
import meridian.node.NodeProcess;
import meridian.server.config.InvalidConfigException;

/** Runs one node in this process from its configuration file. */
public final class NodeMain {
    private static final int EXIT_USAGE = 2;

    private NodeMain() {}

    public static void main(String[] arguments) {
        if (arguments.length != 1) {
            System.err.println("Expected one argument: the node's configuration file.");
            System.exit(EXIT_USAGE);
        }
        System.exit(run(Path.of(arguments[0]).toAbsolutePath()));
    }

    private static int run(Path file) {
        try {
            String yaml = new String(Machine.disk().read(file), StandardCharsets.UTF_8);
            return new NodeProcess(NodeConfig.read(yaml, file.resolveSibling(""), Components.ALL), System.err, false)
                    .run(file);
        } catch (InvalidConfigException e) {
            System.err.println(file + ":\n  " + String.join("\n  ", e.lines()));
        } catch (UncheckedIOException e) {
            System.err.println("Cannot read " + file + ": " + e.getMessage());
        }
        return EXIT_USAGE;
    }
}
