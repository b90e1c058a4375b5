package meridian.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    private static final long TIME = 1_700_000_000_123L;
    private static final Disk DISK = Machine.disk();

    @TempDir
    Path folder;

    @Test
    void an_entry_is_a_line_of_json() {
        write(AuditConfig.DEFAULT, entry("anna", "k"));
        assertThat(lines(AuditLog.FILE))
                .containsExactly("{\"time\":\"2023-11-14T22:13:20.123Z\",\"user\":\"anna\",\"from\":\"10.0.0.1\","
                        + "\"action\":\"KV/Put\",\"target\":\"k\",\"outcome\":\"refused\","
                        + "\"reason\":\"etcdserver: permission denied\"}");
    }

    @Test
    void a_name_cannot_forge_a_line() {
        write(AuditConfig.DEFAULT, entry("an\"na\n{\"user\":\"root\"}\\", "\u0000ä\u2028"));
        assertThat(lines(AuditLog.FILE)).hasSize(1);
        assertThat(lines(AuditLog.FILE).getFirst())
                .contains("\"user\":\"an\\\"na\\u000a{\\\"user\\\":\\\"root\\\"}\\\\\"")
                .contains("\"target\":\"\\u0000ä\\u2028\"");
    }

    @Test
    void a_full_file_is_rotated_and_old_files_are_limited() {
        AuditConfig small = new AuditConfig(false, 1, 2, 100);
        for (String user : List.of("one", "two", "three", "four")) {
            write(small, entry(user, "k"));
        }
        assertThat(lines(AuditLog.FILE).getFirst()).contains("four");
        assertThat(lines(AuditLog.FILE + ".1").getFirst()).contains("three");
        assertThat(lines(AuditLog.FILE + ".2").getFirst()).contains("two");
        assertThat(DISK.exists(folder.resolve(AuditLog.FILE + ".3"))).isFalse();
    }

    @Test
    void denials_of_unauthenticated_clients_do_not_displace_user_entries() {
        AuditConfig small = new AuditConfig(false, 100, 1, 100);
        write(small, entry("anna", "k"));
        for (int i = 0; i < 5; i++) {
            write(
                    small,
                    new AuditEntry(
                            "x".repeat(2_000_000),
                            "10.0.0.9",
                            AuditEntry.LOGIN,
                            "",
                            AuditEntry.Outcome.REFUSED,
                            "y".repeat(2_000_000)));
            write(small, new AuditEntry("", "10.0.0.9", "KV/Put", "k", AuditEntry.Outcome.REFUSED, "no login"));
        }
        assertThat(lines(AuditLog.FILE)).singleElement().asString().contains("anna");
        assertThat(lines(AuditLog.UNAUTHENTICATED_FILE))
                .singleElement()
                .asString()
                .contains("no login");
        assertThat(lines(AuditLog.UNAUTHENTICATED_FILE + ".1"))
                .singleElement()
                .asString()
                .contains("Auth/Authenticate")
                .hasSizeLessThan(2_000);
    }

    @Test
    void it_continues_after_a_restart() {
        write(AuditConfig.DEFAULT, entry("one", "k"));
        write(AuditConfig.DEFAULT, entry("two", "k"));
        assertThat(lines(AuditLog.FILE)).hasSize(2);
    }

    @Test
    void lost_entries_are_counted() {
        int many = 20_000;
        try (AuditLog log = AuditLog.open(folder, new AuditConfig(false, 1L << 30, 1, 1), DISK, () -> TIME)) {
            for (int i = 0; i < many; i++) {
                log.record(entry("user" + i, "k"));
            }
        }
        long written = 0;
        long lost = 0;
        for (String line : lines(AuditLog.FILE)) {
            if (line.contains("\"lost\":")) {
                lost += Long.parseLong(line.replaceAll(".*\"lost\":(\\d+).*", "$1"));
            } else {
                written++;
            }
        }
        assertThat(lost).isPositive();
        assertThat(written + lost).isEqualTo(many);
    }

    private void write(AuditConfig config, AuditEntry entry) {
        try (AuditLog log = AuditLog.open(folder, config, DISK, () -> TIME)) {
            log.record(entry);
        }
    }

    private static AuditEntry entry(String user, String target) {
        return new AuditEntry(
                user, "10.0.0.1", "KV/Put", target, AuditEntry.Outcome.REFUSED, "etcdserver: permission denied");
    }

    private List<String> lines(String file) {
        return new String(DISK.read(folder.resolve(file)), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }
}
