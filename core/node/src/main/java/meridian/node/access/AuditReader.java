package meridian.node.access;

import static meridian.server.Refusal.Code.INVALID;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import meridian.access.AuditLog;
import meridian.api.AuditApi;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.cluster.Cluster;
import meridian.cluster.ClusterMember;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.server.Json;
import meridian.server.Refusal;

/**
 * The merged audit logs of all nodes, newest first. Each node reads a bounded part of its own log; the next page
 * continues from there.
 *
 * @param folder the node's data folder
 */
public record AuditReader(Disk disk, Path folder) {
    private static final Rpc.Spec<JsonNode, JsonNode> READ =
            Rpc.Spec.bulk("audit-read", JsonNode.class, JsonNode.class);
    private static final String TIME_START = "{\"time\":\"";

    private static final List<String> FILTERS = List.of("user", "outcome");
    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final long BYTES_MAX = 16 << 20;

    /** Serves {@link AuditApi}. */
    public static void register(NodeContext node) {
        Rpc<JsonNode, JsonNode> rpc =
                node.cluster().rpc(READ, new AuditReader(node.environment().disk(), node.folder())::report);
        node.api().forRoot().local(AuditApi.LIST, (_, filter) -> list(filter, rpc, node.cluster()));
    }

    /** Returns this node's entries up to a given time. */
    JsonNode report(JsonNode question) {
        List<ObjectNode> found = new ArrayList<>();
        long readUpTo = 0;
        for (String name : List.of(AuditLog.FILE, AuditLog.UNAUTHENTICATED_FILE)) {
            readUpTo = Math.max(readUpTo, collect(new LinesFromEnd(disk, folder.resolve(name)), question, found));
        }
        ObjectNode response = Json.object().put("readUpTo", readUpTo);
        ArrayNode entries = response.putArray("entries");
        found.forEach(entries::add);
        return response;
    }

    /** Returns the time at which the read limit was reached; 0 if there are no older matches. */
    private static long collect(LinesFromEnd lines, JsonNode question, List<ObjectNode> found) {
        long until = question.path("until").asLong();
        int wanted = question.path("limit").asInt();
        // The lines of earlier pages do not count, or no page would get beyond the limit.
        long skipped = 0;
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            long at = timeOf(line.get()).orElse(Long.MAX_VALUE);
            if (at < question.path("since").asLong()) {
                break;
            }
            if (at == Long.MAX_VALUE) {
                continue;
            }
            if (at >= until) {
                skipped = lines.bytes();
            }
            Optional<ObjectNode> entry = line.filter(_ -> at <= until)
                    .flatMap(text -> parse(text, at))
                    .filter(each -> isWanted(each, question));
            entry.ifPresent(found::add);
            if ((entry.isPresent() && --wanted == 0) || lines.bytes() - skipped > BYTES_MAX) {
                return at;
            }
        }
        return 0;
    }

    /** Reads the first field, which is much faster than parsing the line. */
    private static OptionalLong timeOf(String line) {
        int end = line.indexOf('"', TIME_START.length());
        try {
            return end < 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(Instant.parse(line.substring(TIME_START.length(), end))
                            .toEpochMilli());
        } catch (DateTimeParseException _) {
            return OptionalLong.empty();
        }
    }

    /** Skips a line truncated by a crash. */
    private static Optional<ObjectNode> parse(String line, long at) {
        try {
            return Json.read(line) instanceof ObjectNode entry ? Optional.of(entry.put("at", at)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static boolean isWanted(JsonNode entry, JsonNode question) {
        return FILTERS.stream()
                .allMatch(name -> !question.has(name)
                        || entry.path(name)
                                .asText()
                                .contains(question.path(name).asText()));
    }

    private static AuditApi.AuditRecords list(AuditApi.Filter filter, Rpc<JsonNode, JsonNode> rpc, Cluster cluster) {
        int limit = Math.clamp(Objects.requireNonNullElse(filter.limit(), AuditApi.PAGE_MAX), 1, AuditApi.PAGE_MAX);
        Place begin = Place.parse(Objects.requireNonNullElse(filter.after(), ""));
        ObjectNode requested = Json.object()
                .put("since", Objects.requireNonNullElse(filter.since(), 0L))
                .put("until", begin.at)
                .put("limit", limit + begin.shown + 1)
                .put("user", Objects.requireNonNullElse(filter.user(), ""))
                .put("outcome", Objects.requireNonNullElse(filter.outcome(), ""));
        Map<NodeId, JsonNode> reports =
                new TreeMap<>(rpc.callAll(requested, TIMEOUT).join());
        List<AuditApi.AuditRecord> found = new ArrayList<>();

        reports.forEach((node, report) ->
                report.path("entries").forEach(entry -> found.add(entryOf(node.name(), entry))));
        long horizon = reports.values().stream()
                .mapToLong(report -> report.path("readUpTo").asLong())
                .max()
                .orElse(0);
        return page(
                found,
                begin,
                horizon,
                limit,
                cluster.members().stream()
                        .map(ClusterMember::node)
                        .filter(node -> !reports.containsKey(node))
                        .map(NodeId::name)
                        .toList());
    }

    private static AuditApi.AuditRecord entryOf(String node, JsonNode entry) {
        return new AuditApi.AuditRecord(
                entry.path("at").asLong(),
                node,
                entry.path("user").asText(),
                entry.path("from").asText(),
                entry.has("lost")
                        ? entry.path("lost").asText() + " entries lost"
                        : entry.path("action").asText(),
                entry.path("target").asText(),
                entry.path("outcome").asText(),
                entry.path("reason").asText());
    }

    /**
     * @param horizon some node has not read before this time yet, so older entries from other nodes are deferred to the
     *     next page
     */
    static AuditApi.AuditRecords page(
            List<AuditApi.AuditRecord> found, Place begin, long horizon, int limit, List<String> missing) {
        List<AuditApi.AuditRecord> sorted = found.stream()
                .filter(entry -> entry.at() >= horizon)
                .sorted(Comparator.comparingLong(AuditApi.AuditRecord::at).reversed())
                .toList();
        int skipped = Math.min(begin.shown, countAt(sorted, begin.at));
        int end = Math.min(skipped + limit, sorted.size());
        long last = end < sorted.size() ? sorted.get(end - 1).at() : horizon;
        return new AuditApi.AuditRecords(
                sorted.subList(skipped, end),
                last == 0 ? "" : new Place(last, countAt(sorted.subList(0, end), last)).toString(),
                missing);
    }

    private static int countAt(List<AuditApi.AuditRecord> entries, long at) {
        return (int) entries.stream().filter(entry -> entry.at() == at).count();
    }

    /**
     * Pagination cursor.
     *
     * @param shown how many entries with this exact timestamp were already returned
     */
    record Place(long at, int shown) {
        static final Place NEWEST = new Place(Long.MAX_VALUE, 0);

        static Place parse(String text) {
            if (text.isEmpty()) {
                return NEWEST;
            }
            if (!text.matches("\\d{1,18}-\\d{1,6}")) {
                throw new Refusal(INVALID, "'" + text + "' is not a valid cursor.");
            }
            int dash = text.indexOf('-');
            return new Place(Long.parseLong(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
        }

        @Override
        public String toString() {
            return at + "-" + shown;
        }
    }
}
