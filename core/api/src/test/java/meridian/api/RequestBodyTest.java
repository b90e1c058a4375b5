package meridian.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import meridian.base.Bytes;
import meridian.command.ApiError;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestBodyTest {
    record Selection(String name, @Nullable String region) {}

    record Resize(Selection selection, int size, boolean force) {}

    private static Resize read(String json) {
        return RequestBody.convert(RequestBody.parse(Bytes.utf8(json.replace('\'', '"'))), Resize.class);
    }

    @Test
    void a_request_with_very_many_values_is_refused() {
        assertThatThrownBy(() -> read("{'size': [" + "{},".repeat(400_000) + "{}]}"))
                .hasMessageContaining("Token count");
    }

    @Test
    void a_body_is_an_object() {
        assertThatThrownBy(() -> read("null")).hasMessageContaining("not a JSON object");
    }

    @Test
    void switches_and_nullable_fields_are_optional() {
        assertThat(read("{'selection': {'name': 'web'}, 'size': 2}"))
                .isEqualTo(new Resize(new Selection("web", null), 2, false));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'selection': {}, 'size': 2} | selection.name",
                "{'selection': {'name': 'web'}} | size",
                "{'selection': {'name': 'web', 'regoin': 'eu'}, 'size': 2} | selection.regoin",
                "{'selection': {'name': 'web'}, 'size': 'many'} | size"
            })
    void an_error_has_the_path_of_its_field(String json, String path) {
        ApiError error = Api.errorOf(catchThrowable(() -> read(json)));

        assertThat(error.code()).isEqualTo(Refusal.Code.INVALID);
        assertThat(error.problems())
                .extracting(InvalidConfigException.Problem::path)
                .containsExactly(path);
    }
}
