package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LaunchScriptTest {
    @TempDir
    Path folder;

    private String arenasOf(String variables, String arguments) throws IOException {
        return launch("echo \"${MALLOC_ARENA_MAX-unlimited}\"", variables, arguments);
    }

    /** Runs the script with a shell command in place of Java, and returns the first line of its output. */
    private String launch(String command, String variables, String arguments) throws IOException {
        Path java = Files.writeString(folder.resolve("java"), "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        String script = "unset MALLOC_ARENA_MAX; export java=%s %s; set -- %s; . src/main/launch/launch.sh"
                .formatted(java, variables, arguments);
        Process shell = new ProcessBuilder("sh", "-c", script).start();
        try (var output = shell.inputReader()) {
            return String.valueOf(output.readLine());
        }
    }

    @Test
    void a_node_limits_the_arenas_of_the_c_library_unless_the_operator_does() throws IOException {
        assertThat(arenasOf("", "up --foreground")).matches("[1-9]\\d*");
        assertThat(arenasOf("MALLOC_ARENA_MAX=777", "up --foreground")).isEqualTo("777");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=", "LANG=POSIX", "LANG=xx_XX.UTF-8", "LC_ALL=C", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8"})
    @EnabledOnOs(OS.LINUX)
    void java_reads_utf_8_also_if_the_locale_is_ascii_or_not_installed(String locale) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String printEncoding = java + " -XshowSettings:properties -version 2>&1 | grep sun.jnu.encoding";

        assertThat(launch(printEncoding, "LANG= LC_ALL= LC_CTYPE= " + locale, "kv put"))
                .endsWith("= UTF-8");
    }

    @Test
    void the_commands_that_a_user_runs_under_a_lock_inherit_no_limit() throws IOException {
        assertThat(arenasOf("", "lock run nightly -- make")).isEqualTo("unlimited");
    }
}
