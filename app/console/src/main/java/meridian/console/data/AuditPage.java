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
import meridian.component.KeyJson;
import meridian.component.HttpException;
import meridian.console.Json;
import meridian.console.cluster.NodeQueries;
import meridian.server.AdminResponse;
import meridian.server.AdminRequest;

/**
 * The audit logs of all nodes, the newest entry first. Each node reads its own, and no more of it than takes a moment: then the page
 * goes on from there.
 */
public final class AuditPage {
    /** What nodes are asked about. */
    public static final String ABOUT = "audit";

    private static final List<String> FILTERS = List.of("user", "outcome", "action");
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final long BYTES_MAX = 16 << 20;

    private final Disk disk;
    private final Path folder;

    /** @param folder the node's data folder */
    public AuditPage(Disk disk, Path folder) {
        this.disk = disk;
        this.folder = folder;
    }

    /** What this node has taken down up to a moment. */
    public JsonNode tell(JsonNode question) {
        List<ObjectNode> found = new ArrayList<>();
        long readUpTo = 0;
        for (String name : List.of(AuditLog.FILE, AuditLog.STRANGERS_FILE)) {
            readUpTo = Math.max(readUpTo, collect(new LinesFromEnd(disk, folder.resolve(name)), question, found));
        }
        ObjectNode answer = Json.object().put("readUpTo", readUpTo);
        ArrayNode entries = answer.putArray("entries");
        found.forEach(entries::add);
        return answer;
    }

    /** Returns the time at which it stopped for having read enough; 0 if nothing older would be found. */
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

    /** A line that was not finished when the machine stopped is none. */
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
        ObjectNode asked = Json.object().put("until", begin.at).put("limit", limit + begin.shown + 1);
        FILTERS.forEach(name ->
                question.parameter(name).filter(text -> !text.isEmpty()).ifPresent(text -> asked.put(name, text)));
        List<ObjectNode> found = new ArrayList<>();
        long horizon = 0;
        for (Map.Entry<String, JsonNode> told : ask(nodes, asked).entrySet()) {
            horizon = Math.max(horizon, told.getValue().path("readUpTo").asLong());
            told.getValue()
                    .path("entries")
                    .forEach(entry -> found.add(((ObjectNode) entry).put("node", told.getKey())));
        }
        return AdminResponse.json(AdminResponse.OK, page(found, begin, horizon, limit));
    }

    private static Map<String, JsonNode> ask(NodeQueries nodes, ObjectNode asked) {
        try {
            return nodes.ask(ABOUT, asked, TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpException(AdminResponse.UNAVAILABLE, "The node is stopping.");
        }
    }

    /**
     * @param horizon before which some node has read nothing yet: what others say of that time waits for the next page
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
     * Where a page begins.
     *
     * @param shown how many entries of that very moment were shown already
     */
    record Place(long at, int shown) {
        static final Place NEWEST = new Place(Long.MAX_VALUE, 0);

        static Place parse(String text) {
            if (text.isEmpty()) {
                return NEWEST;
            }
            if (!text.matches("\\d{1,18}-\\d{1,6}")) {
                throw new HttpException(AdminResponse.BAD_REQUEST, "'" + text + "' is no place to go on from.");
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
