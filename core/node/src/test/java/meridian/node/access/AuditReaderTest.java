package meridian.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.api.AuditApi;
import meridian.server.Json;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedDisk;
import org.junit.jupiter.api.Test;

class AuditReaderTest {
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
        AuditReader page = new AuditReader(disk, FOLDER);

        JsonNode reported =
                page.report(Json.object().put("until", 2900).put("limit", 10).put("user", "anna"));

        assertThat(reported.path("entries")
                        .valueStream()
                        .map(entry -> entry.path("at").asLong()))
                .containsExactly(1000L, 2500L);
        assertThat(reported.path("readUpTo").asLong()).isZero();
    }

    @Test
    void an_entry_behind_more_lines_than_one_request_reads_is_found() {
        write(
                "audit.jsonl",
                line(1, "anna")
                        + LongStream.range(2, 200_000)
                                .mapToObj(at -> line(at, "bert"))
                                .collect(Collectors.joining()));
        AuditReader reader = new AuditReader(disk, FOLDER);
        ObjectNode question =
                Json.object().put("until", Long.MAX_VALUE).put("limit", 10).put("user", "anna");

        JsonNode first = reader.report(question);
        JsonNode second =
                reader.report(question.put("until", first.path("readUpTo").asLong()));

        assertThat(first.path("entries")).isEmpty();
        assertThat(second.path("entries")).hasSize(1);
    }

    /** Also with several entries at the same timestamp. */
    @Test
    void pages_follow_each_other_without_gaps() {
        long[] times = {9, 7, 7, 7, 7, 5, 3};
        List<Integer> seen = new ArrayList<>();
        AuditReader.Place place = AuditReader.Place.NEWEST;
        for (int pages = 0; pages < 10; pages++) {
            List<AuditApi.AuditRecord> found = new ArrayList<>();
            for (int i = 0; i < times.length; i++) {
                if (times[i] <= place.at()) {
                    found.add(entry(times[i], i));
                }
            }
            AuditApi.AuditRecords page = AuditReader.page(found, place, 0, 2, List.of());
            page.entries().forEach(entry -> seen.add(Integer.valueOf(entry.target())));
            if (page.next().isEmpty()) {
                break;
            }
            place = AuditReader.Place.parse(page.next());
        }
        assertThat(seen).containsExactly(0, 1, 2, 3, 4, 5, 6);
    }

    @Test
    void entries_beyond_the_read_horizon_of_a_node_are_deferred() {
        AuditApi.AuditRecords page =
                AuditReader.page(List.of(entry(9, 0), entry(3, 1)), AuditReader.Place.NEWEST, 5, 10, List.of());

        assertThat(page.entries()).hasSize(1);
        assertThat(page.next()).isEqualTo("5-0");
    }

    private static AuditApi.AuditRecord entry(long at, int number) {
        return new AuditApi.AuditRecord(at, "n1", "", "", "", Integer.toString(number), "", "");
    }
}
