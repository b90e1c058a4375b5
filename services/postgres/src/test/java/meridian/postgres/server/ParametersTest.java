package meridian.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ParametersTest {
    private static final Optional<String> OWNER = Optional.empty();
    private static final Optional<String> ADMIN = Optional.of("only for the owner");

    @ParameterizedTest
    @CsvSource({
        "fsync, off, managed by",
        "synchronous_commit, off, managed by",
        "archive_command, id, managed by",
        "include_dir, /etc, managed by",
        "listen_addresses, *, managed by",
        "FSYNC, off, malformed",
        "work_mem, '1MB\nfsync = off', malformed",
        "max_connections, 19, at least 20",
        "max_connections, 020, whole number",
        "max_connections, 99999999999, whole number"
    })
    void even_the_owner_cannot_set_what_durability_and_failover_depend_on(String name, String value, String error) {
        assertThatThrownBy(() -> Parameters.requireAllowed(name, value, OWNER)).hasMessageContaining(error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shared_preload_libraries", "jit_provider", "temp_file_limit", "extension.work_mem"})
    void only_the_owner_names_libraries_and_lifts_limits_of_the_disk(String name) {
        Parameters.requireAllowed(name, "1", OWNER);

        assertThatThrownBy(() -> Parameters.requireAllowed(name, "1", ADMIN)).hasMessage("only for the owner");
    }

    @Test
    void a_value_cannot_end_its_quotes() {
        assertThat(Parameters.format(Map.of("search_path", "a\\' #"))).isEqualTo("search_path = 'a\\\\'' #'\n");
    }
}
