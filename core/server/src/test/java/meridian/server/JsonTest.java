package meridian.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonTest {
    record Topology(long epoch, String primary, @Nullable String note) {}

    private static Topology decode(String json) {
        return Json.decode(Bytes.utf8(json.replace('\'', '"')).array(), Topology.class);
    }

    @Test
    void a_stored_value_without_a_required_field_is_an_error() {
        assertThatThrownBy(() -> decode("{'term': 7, 'primary': 'n1'}")).hasMessageContainingAll("Topology", "epoch");
        assertThatThrownBy(() -> decode("{'epoch': 7}")).hasMessageContaining("primary");
    }

    @Test
    void a_nullable_field_may_be_missing_and_an_unknown_one_is_ignored() {
        assertThat(decode("{'epoch': 7, 'primary': 'n1', 'later': 1}")).isEqualTo(new Topology(7, "n1", null));
    }
}
