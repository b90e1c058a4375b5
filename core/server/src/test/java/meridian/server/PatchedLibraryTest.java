package meridian.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class PatchedLibraryTest {
    @Test
    void another_version_is_refused() {
        assertThatThrownBy(() -> PatchedLibrary.requireVersion("Ratis", "3.3.0", "3.3.1"))
                .isInstanceOf(Refusal.class)
                .hasMessageContainingAll("Ratis 3.3.0", "3.3.1");
    }

    @Test
    void a_missing_field_is_an_error() {
        assertThatThrownBy(() -> PatchedLibrary.field(Listener.class, "renamed"))
                .isInstanceOf(LinkageError.class);
    }
}
