package meridian.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.AuditLog;
import meridian.base.Machine;
import meridian.cli.local.LocalCluster;
import meridian.cli.local.LocalCommand;
import meridian.cli.local.LocalNode;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.server.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Shows the audit logs of this machine's nodes.",
        footer = {
            "",
            "Each node logs only its own requests; with several machines, run this on each.",
            "",
            "Examples:",
            "  meridian audit --since 1h",
            "  meridian audit --user anna --refused --output json"
        })
final class AuditCommand extends LocalCommand implements Runnable {
    @Option(names = "--user", paramLabel = "NAME", description = "Only entries of this user.")
    private @Nullable String user;

    @Option(
            names = "--since",
            paramLabel = "WHEN",
            description = "Only entries newer than this: 30s, 15m, 2h, 7d, or a time such as 2026-01-31T12:00:00Z.")
    private @Nullable String since;

    @Option(names = "--refused", description = "Only denied requests.")
    private boolean refused;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of entries; the newest are shown (default: ${DEFAULT-VALUE}).",
            defaultValue = "1000")
    private int limit;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public void run() {
        LocalCluster local = cluster.cluster();
        if (local.isEmpty()) {
            throw new Failure("There is no cluster in " + local.folder() + ", so there is no audit log.");
        }
        Optional<Instant> begin = Optional.ofNullable(since).map(AuditCommand::parse);
        List<ObjectNode> entries = local.nodes().stream()
                .flatMap(node -> entries(node, begin))
                .sorted(Comparator.comparing(entry -> entry.path("time").asText()))
                .toList();
        show(entries.subList(Math.max(0, entries.size() - limit), entries.size()));
    }

    private static Instant parse(String text) {
        try {
            return DurationConverter.parse(text)
                    .map(ago ->
                            Instant.ofEpochMilli(Machine.clock().unixMillis()).minus(ago))
                    .orElseGet(() -> Instant.parse(text));
        } catch (DateTimeException | ArithmeticException e) {
            throw new Failure(
                    "--since '" + text + "' is neither a duration such as 15m nor a time such as"
                            + " 2026-01-31T12:00:00Z.",
                    e);
        }
    }

    /** The newest entries of one node; reads from the oldest file on. */
    private Stream<ObjectNode> entries(LocalNode node, Optional<Instant> begin) {
        Path data = node.config().node().data();
        return Stream.of(AuditLog.FILE, AuditLog.UNAUTHENTICATED_FILE)
                .flatMap(name -> entries(node, files(data, name), begin));
    }

    private Stream<ObjectNode> entries(LocalNode node, List<Path> files, Optional<Instant> begin) {
        Deque<ObjectNode> newest = new ArrayDeque<>();
        for (Path file : files) {
            new String(disk.read(file), StandardCharsets.UTF_8)
                    .lines()
                    .flatMap(AuditCommand::entry)
                    .filter(entry -> isWanted(entry, begin))
                    .forEach(entry -> {
                        newest.addLast(entry.put("node", node.id()));
                        if (newest.size() > limit) {
                            newest.removeFirst();
                        }
                    });
        }
        return newest.stream();
    }

    private List<Path> files(Path folder, String name) {
        List<Path> files = new ArrayList<>();
        Path file = folder.resolve(name);
        for (int i = 1; disk.exists(file); i++) {
            files.addFirst(file);
            file = folder.resolve(name + "." + i);
        }
        return files;
    }

    /** Skips a line truncated by a crash. */
    private static Stream<ObjectNode> entry(String line) {
        try {
            return Json.read(line) instanceof ObjectNode entry ? Stream.of(entry) : Stream.empty();
        } catch (JsonProcessingException _) {
            return Stream.empty();
        }
    }

    private boolean isWanted(JsonNode entry, Optional<Instant> begin) {
        boolean young =
                begin.isEmpty() || !Instant.parse(entry.path("time").asText()).isBefore(begin.get());
        boolean remote = user == null || entry.path("user").asText().equals(user);
        boolean bad = !refused || entry.path("outcome").asText().equals("refused");
        return young && remote && bad;
    }

    private void show(List<ObjectNode> entries) {
        output.print(
                () -> Map.of("entries", entries),
                () -> screen.table(
                        "TIME NODE USER FROM ACTION OUTCOME ABOUT REASON",
                        entries.stream().map(AuditCommand::row)));
    }

    private static List<String> row(JsonNode entry) {
        return List.of(
                entry.path("time").asText(),
                entry.path("node").asText(),
                entry.path("user").asText(),
                entry.path("from").asText(),
                entry.has("lost")
                        ? entry.path("lost").asText() + " entries lost"
                        : entry.path("action").asText(),
                entry.path("outcome").asText(),
                entry.path("target").asText(),
                entry.path("reason").asText());
    }
}
