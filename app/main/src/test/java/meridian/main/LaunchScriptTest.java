package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LaunchScriptTest {
    @TempDir
    Path folder;

    /** Runs the script with a program in place of Java that prints the variable. */
    private String arenasOf(String variables, String arguments) throws IOException {
        Path java = Files.writeString(folder.resolve("java"), "#!/bin/sh\necho \"${MALLOC_ARENA_MAX-unlimited}\"\n");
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

    @Test
    void the_commands_that_a_user_runs_under_a_lock_inherit_no_limit() throws IOException {
        assertThat(arenasOf("", "lock run nightly -- make")).isEqualTo("unlimited");
    }
}
