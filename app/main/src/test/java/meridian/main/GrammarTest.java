package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.command.ExitCode;
import meridian.server.Json;
import meridian.terminal.Terminal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Walks over all commands, and checks that they can be guessed from each other. */
class GrammarTest {
    private static final Path HOME = Path.of("absent");

    /** These are the peers' words, which may only be aliases. */
    private static final Set<String> OTHER_VERBS =
            Set.of("ls", "describe", "alter", "del", "rm", "remove", "deregister", "update", "info");

    private static final Set<String> READING =
            Set.of("list", "show", "status", "get", "logs", "top", "diff", "scan", "versions", "runs", "servers");

    private final Terminal terminal = new Terminal(Components.ALL);

    private Stream<CommandSpec> commands() {
        return MainTest.commands(terminal.commandLine(HOME)).stream().map(CommandLine::getCommandSpec);
    }

    private Stream<CommandSpec> leaves() {
        return commands().filter(command -> command.subcommands().isEmpty());
    }

    @Test
    void the_peers_verbs_are_only_aliases() {
        assertThat(leaves().filter(command -> OTHER_VERBS.contains(command.name()))
                        .map(CommandSpec::qualifiedName))
                .isEmpty();
    }

    @Test
    void a_command_that_prints_data_has_the_output_option() {
        assertThat(leaves().filter(
                                command -> READING.contains(command.name()) && command.findOption("--output") == null)
                        .map(CommandSpec::qualifiedName))
                .isEmpty();
    }

    @Test
    void the_output_option_is_the_same_everywhere() {
        assertThat(commands().filter(command -> command.findOption("--output") != null))
                .hasSizeGreaterThan(80)
                .allSatisfy(command -> {
                    OptionSpec output = command.findOption("--output");
                    assertThat(output.names()).as(command.qualifiedName()).contains("-o");
                    // These print variables or the result of a query.
                    if (!Set.of("env", "dev", "query").contains(command.name())) {
                        assertThat(output.completionCandidates())
                                .as(command.qualifiedName())
                                .containsExactly("table", "json", "yaml");
                    }
                });
    }

    @Test
    void each_kind_of_resource_has_the_five_commands() throws IOException {
        List<CommandSpec> groups = commands()
                .filter(group -> group.subcommands().containsKey("create")
                        && group.subcommands().get("create").getCommandSpec().findOption("--dry-run") != null)
                .toList();

        assertThat(groups)
                .hasSize(Json.read(Files.readString(Path.of("../../docs/openapi.json")))
                        .path("paths")
                        .findValues("put")
                        .size())
                .allSatisfy(group ->
                        assertThat(group.subcommands()).containsKeys("list", "show", "create", "set", "delete"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "space delete",
                "sql delete",
                "kafka topic delete",
                "kafka queue delete",
                "files bucket delete",
                "flow delete",
                "flow stop",
                "flow replay",
                "model delete",
                "kv delete --prefix"
            })
    void without_a_terminal_deleting_data_needs_a_confirmation(String command) throws IOException {
        // The command ends before it sends a request.
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String line = command + " x --endpoints 127.0.0.1:" + node.getLocalPort();

            assertThat(terminal.execute(HOME, line.split(" "))).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err()).contains("This deletes", "--yes");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "start, up",
        "stop, down",
        "redis, cache",
        "s3, files",
        "bucket, files",
        "topic, kafka",
        "postgres, sql",
        "nats, message",
        "consul, service",
        "gateway, edge"
    })
    void the_word_of_a_peer_leads_to_its_command(String word, String command) {
        terminal.execute(HOME, word);

        assertThat(terminal.err()).contains("Did you mean ./meridian " + command + "?");
    }

    @Test
    void the_help_names_the_demo() {
        terminal.execute(HOME, "--help");

        assertThat(terminal.out()).contains("meridian demo");
    }
}
