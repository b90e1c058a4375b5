package meridian.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.AuditLog;
import meridian.base.Disk;
import meridian.component.HttpException;
import meridian.component.KeyJson;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;

/**
 * The merged audit logs of all nodes, newest first. Each node reads a bounded part of its own log; the next page
 * continues from there.
 *
 * @param folder the node's data folder
 */
public record AuditPage(Disk disk, Path folder) {
    /** Topic of the node query. */
    public static final String ABOUT = "audit";

    private static final List<String> FILTERS = List.of("user", "outcome", "action");
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long BYTES_MAX = 16 << 20;

    /** This node's entries up to a given time. */
    public JsonNode report(JsonNode question) {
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
        long last = 0;
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            Optional<ObjectNode> entry = parse(line.get());
            last = entry.map(each -> each.path("at").asLong()).orElse(last);
            if (entry.isPresent() && last <= until && isWanted(entry.get(), question)) {
                found.add(entry.get());
                wanted--;
            }
            if (wanted == 0 || lines.bytes() > BYTES_MAX) {
                return last;
            }
        }
        return 0;
    }

    /** Skips a line truncated by a crash. */
    private static Optional<ObjectNode> parse(String line) {
        try {
            JsonNode entry = Json.read(line.getBytes(StandardCharsets.UTF_8));
            ObjectNode shown = Json.object()
                    .put("at", Instant.parse(entry.path("time").asText()).toEpochMilli());
            List.of("user", "from", "action", "outcome", "reason", "lost")
                    .forEach(name -> Optional.ofNullable(entry.get(name)).ifPresent(value -> shown.set(name, value)));
            return Optional.of(shown.put("on", entry.path("target").asText()));
        } catch (IOException | DateTimeParseException _) {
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

    public AdminResponse show(AdminRequest question, NodeQueries nodes) {
        int limit = KeyJson.limit(question);
        Place begin = Place.parse(question.parameter("after").orElse(""));
        ObjectNode requested = Json.object().put("until", begin.at).put("limit", limit + begin.shown + 1);
        FILTERS.forEach(name ->
                question.parameter(name).filter(text -> !text.isEmpty()).ifPresent(text -> requested.put(name, text)));
        List<ObjectNode> found = new ArrayList<>();
        long horizon = 0;
        for (Map.Entry<String, JsonNode> reported :
                nodes.forPage(ABOUT, requested, TIMEOUT).entrySet()) {
            horizon = Math.max(horizon, reported.getValue().path("readUpTo").asLong());
            reported.getValue()
                    .path("entries")
                    .forEach(entry -> found.add(((ObjectNode) entry).put("node", reported.getKey())));
        }
        return AdminResponse.json(AdminResponse.OK, page(found, begin, horizon, limit));
    }

    /**
     * @param horizon some node has not read before this time yet, so older entries from other nodes are deferred to the
     *     next page
     */
    static ObjectNode page(List<ObjectNode> found, Place begin, long horizon, int limit) {
        List<ObjectNode> sorted = found.stream()
                .filter(entry -> at(entry) >= horizon)
                .sorted(Comparator.comparingLong(AuditPage::at).reversed())
                .toList();
        long skipped = Math.min(
                begin.shown,
                sorted.stream().filter(entry -> at(entry) == begin.at).count());
        List<ObjectNode> left = sorted.subList((int) skipped, sorted.size());
        List<ObjectNode> shown = left.subList(0, Math.min(limit, left.size()));
        ObjectNode page = Json.object();
        ArrayNode entries = page.putArray("entries");
        shown.forEach(entries::add);
        if (left.size() > limit) {
            long last = at(shown.getLast());
            long same = shown.stream().filter(entry -> at(entry) == last).count();
            page.put("next", new Place(last, (int) (last == begin.at ? same + skipped : same)).toString());
        } else if (horizon > 0) {
            long same = sorted.stream().filter(entry -> at(entry) == horizon).count();
            page.put("next", new Place(horizon, (int) same).toString());
        }
        return page;
    }

    private static long at(JsonNode entry) {
        return entry.path("at").asLong();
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
                throw new HttpException(AdminResponse.BAD_REQUEST, "'" + text + "' is not a valid cursor.");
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
