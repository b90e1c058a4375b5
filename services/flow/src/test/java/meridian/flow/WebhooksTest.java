package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import meridian.base.Bytes;
import meridian.server.Refusal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebhooksTest {
    @ParameterizedTest
    @ValueSource(strings = {"[%s, %<s]", "%s\n%<s\n"})
    void a_body_is_split_into_its_objects_unchanged(String form) {
        String record = "{\"ä\": [1.10, {}], \"long\": \"" + "é".repeat(40_000) + "\"}";
        assertThat(Webhooks.split(form.formatted(record)))
                .map(bytes -> Bytes.wrap(bytes).toUtf8())
                .containsExactly(record, record);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "[{}, 2]", "{\"a\":", "[{}", "a=b"})
    void any_other_body_is_rejected(String body) {
        assertThatThrownBy(() -> Webhooks.split(body)).isInstanceOf(Refusal.class);
    }
}
