package meridian.etcd.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonBodyTest {
    private static List<byte[]> split(String body) {
        return new JsonBody(3 << 20).take(Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
    }

    @Test
    void a_request_with_very_many_values_is_refused_before_it_is_parsed() {
        assertThatThrownBy(() -> split("{\"success\":[" + "{},".repeat(500_000) + "{}]}"))
                .isInstanceOf(JsonBody.TooLarge.class);
    }

    @Test
    void commas_in_strings_and_in_earlier_requests_do_not_count() {
        assertThat(split("{\"name\":\"" + ",".repeat(100_000) + "\"}")).hasSize(1);
        assertThat(split("{\"a\":1,\"b\":2}".repeat(100_000))).hasSize(100_000);
    }
}
