package meridian.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.server.Json;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.Test;

class AuditPageTest {
    private static final Path FOLDER = Path.of("/data");

    private final SimulatedDisk disk = new SimulatedDisk(new SeededRandomness(1));

    private void write(String file, String text) {
        disk.replace(FOLDER.resolve(file), text.getBytes(StandardCharsets.UTF_8));
    }

    private static String line(long at, String user) {
        return "{\"time\":\"" + Instant.ofEpochMilli(at) + "\",\"user\":\"" + user
                + "\",\"action\":\"KV/Put\",\"target\":\"ü\",\"outcome\":\"refused\",\"reason\":\"\"}\n";
    }

    @Test
    void lines_are_read_backwards_across_all_files() {
        StringBuilder text = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 30_000; i++) {
            text.append("line ü ").append(i).append('\n');
            expected.addFirst("line ü " + i);
        }
        write("log", text + "torn");
        write("log.1", "older\n");
        expected.addFirst("torn");
        expected.add("older");

        LinesFromEnd lines = new LinesFromEnd(disk, FOLDER.resolve("log"));
        List<String> found = new ArrayList<>();
        for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
            found.add(line.get());
        }

        assertThat(found).isEqualTo(expected);
    }

    @Test
    void a_node_returns_its_newest_matching_entries() {
        write("audit.jsonl", line(1000, "anna") + line(2000, "bert") + line(3000, "anna") + "{\"time\":\"20");
        write("audit-strangers.jsonl", line(2500, "anna"));
        AuditPage page = new AuditPage(disk, FOLDER);

        JsonNode reported =
                page.report(Json.object().put("until", 2900).put("limit", 10).put("user", "anna"));

        assertThat(reported.path("entries")
                        .valueStream()
                        .map(entry -> entry.path("at").asLong()))
                .containsExactly(1000L, 2500L);
        assertThat(reported.path("readUpTo").asLong()).isZero();
    }

    /** Also with several entries at the same timestamp. */
    @Test
    void pages_follow_each_other_without_gaps() {
        long[] times = {9, 7, 7, 7, 7, 5, 3};
        List<Integer> seen = new ArrayList<>();
        AuditPage.Place place = AuditPage.Place.NEWEST;
        for (int pages = 0; pages < 10; pages++) {
            List<ObjectNode> found = new ArrayList<>();
            for (int i = 0; i < times.length; i++) {
                if (times[i] <= place.at()) {
                    found.add(Json.object().put("at", times[i]).put("number", i));
                }
            }
            ObjectNode page = AuditPage.page(found, place, 0, 2);
            page.path("entries").forEach(entry -> seen.add(entry.path("number").asInt()));
            if (!page.has("next")) {
                break;
            }
            place = AuditPage.Place.parse(page.path("next").asText());
        }
        assertThat(seen).containsExactly(0, 1, 2, 3, 4, 5, 6);
    }

    @Test
    void entries_beyond_the_read_horizon_of_a_node_are_deferred() {
        List<ObjectNode> found =
                List.of(Json.object().put("at", 9), Json.object().put("at", 3));

        ObjectNode page = AuditPage.page(found, AuditPage.Place.NEWEST, 5, 10);

        assertThat(page.path("entries").size()).isEqualTo(1);
        assertThat(page.path("next").asText()).isEqualTo("5-0");
    }
}
