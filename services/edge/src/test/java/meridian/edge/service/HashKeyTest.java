package meridian.edge.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class HashKeyTest {
    @Test
    void requests_with_the_same_value_have_the_same_hash() {
        assertThat(hash("header x-user", "x-user", "ada")).isEqualTo(hash("header x-user", "x-user", "ada", "a", "b"));
        assertThat(hash("header x-user", "x-user", "ada")).isNotEqualTo(hash("header x-user", "x-user", "bob"));
        assertThat(hash("cookie id", "cookie", "a=b; id=7")).isEqualTo(hash("cookie id", "cookie", "id=7; a=c"));
        assertThat(hash("cookie id", "cookie", "id=7")).isNotEqualTo(hash("cookie id", "cookie", "id=8"));
    }

    @Test
    void without_the_value_the_client_address_is_hashed() {
        assertThat(hash("header x-user")).isEqualTo(hash("client")).isEqualTo(hash("cookie id", "cookie", "a=b"));
        assertThat(hash("path")).isNotEqualTo(hash("client"));
    }

    @Test
    void a_header_needs_a_name() {
        assertThatThrownBy(() -> HashKey.parse("header")).hasMessageContaining("needs its name");
        assertThatThrownBy(() -> HashKey.parse("path x")).hasMessageContaining("nothing else has one");
    }

    private static int hash(String key, String... headers) {
        return HashKey.parse(key).of(Services.request(headers));
    }
}
