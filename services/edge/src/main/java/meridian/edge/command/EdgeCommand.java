package meridian.edge.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import meridian.base.Machine;
import meridian.command.BaseCommand;
import meridian.command.CommandContext;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.edge.GatewayConfig;
import meridian.edge.GatewayFile;
import meridian.edge.guard.PasswordHash;
import meridian.server.config.Description;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of the gateway. */
final class EdgeCommand {
    private EdgeCommand() {}

    @Command(
            description = "Runs a standalone gateway, without a node.",
            footer = {
                "",
                "The file may change at any time: changes apply at once, and no request is lost. On a signal to",
                "stop, requests in flight are completed.",
                "",
                "Examples:",
                "  meridian edge run --config edge.yaml"
            })
    static final class Run extends BaseCommand implements Callable<Integer> {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                required = true,
                description = "The gateway's configuration file.")
        private Path file = Path.of("");

        @Option(
                names = "--drain",
                paramLabel = "SECONDS",
                description = "How long to wait for requests in flight at shutdown (default: ${DEFAULT-VALUE}).",
                defaultValue = "30")
        private int drainSeconds;

        @Override
        public Integer call() {
            try (CommandContext.Closing _ = context.showLog()) {
                return new GatewayProcess(file.toAbsolutePath(), Duration.ofSeconds(drainSeconds), screen).run();
            }
        }
    }

    @Command(
            description = "Validates a gateway's configuration and prints all errors.",
            footer = {"", "Examples:", "  meridian edge check edge.yaml"})
    static final class Check extends BaseCommand implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "FILE", description = "The file.")
        private Path file = Path.of("");

        @Override
        public Integer call() {
            try {
                GatewayConfig config = GatewayFile.read(file, disk);
                screen.print(file + " is fine: " + config.listeners().size() + " listeners, "
                        + config.routes().size() + " routes, "
                        + config.services().size() + " services.");
                return ExitCode.OK;
            } catch (IllegalArgumentException e) {
                throw new Failure(file + ":\n" + e.getMessage());
            } catch (UncheckedIOException e) {
                throw new Failure("Cannot read " + file + ": " + e.getMessage());
            }
        }
    }

    @Command(
            description = "Prints the JSON schema of a gateway's configuration, for editors.",
            footer = {"", "Examples:", "  meridian edge schema > edge.schema.json"})
    static final class Schema extends BaseCommand implements Runnable {
        @Override
        public void run() {
            ObjectNode schema = Description.of(GatewayConfig::read, "Meridian gateway configuration");
            screen.json(schema);
        }
    }

    @Command(
            description = "Prints a user's line for the guard.basic.users file.",
            footer = {
                "",
                "Prompts for the password, or reads MERIDIAN_NEW_PASSWORD. The line holds only its hash.",
                "",
                "Examples:",
                "  meridian edge password anna"
            })
    static final class Password extends BaseCommand implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "NAME", description = "The user's name.")
        private String name = "";

        @Override
        public Integer call() {
            if (!name.matches("[^#:\\s][^:\\s]*")) {
                throw new Failure(
                        "'" + name + "' cannot be a user's name: it needs letters, without colons and spaces.");
            }
            screen.print(name + ":" + PasswordHash.of(context.passwords().fresh(name), Machine.randomness()));
            return ExitCode.OK;
        }
    }
}
