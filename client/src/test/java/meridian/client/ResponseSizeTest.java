package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Responses that exceed the client's size limit. */
@Tag("node")
class ResponseSizeTest extends WithServedStore {
    private static final int BYTES_MAX = 10_000;

    private Meridian narrow;

    @BeforeEach
    void putMuch() {
        client.kv().put("much", "x".repeat(2 * BYTES_MAX));
        narrow = served.builder().messageBytesMax(BYTES_MAX).connect();
    }

    @AfterEach
    void closeNarrow() {
        narrow.close();
    }

    @Test
    void an_oversized_read_is_refused_with_a_hint() {
        assertThatThrownBy(() -> narrow.kv().get("much"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("messageBytesMax");
    }

    @Test
    void an_oversized_watch_response_is_refused() throws Exception {
        try (Watch watch = narrow.watch("much")) {
            client.kv().put("much", "y".repeat(2 * BYTES_MAX));
            assertThatThrownBy(watch::next)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("messageBytesMax");
        }
    }

    @Test
    void an_oversized_write_response_is_not_reported_as_not_applied() {
        Transaction both = narrow.kv().txn().then(Operation.put("k", "v"), Operation.get("much"));
        assertThatThrownBy(both::commit)
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("messageBytesMax");
        assertThat(client.kv().get("k")).isPresent();
    }

    /** That is the node's limit, and nothing has happened. */
    @Test
    void a_request_that_is_too_large_is_refused() {
        assertThatThrownBy(() -> client.kv().put("more", "x".repeat(5_000_000)))
                .isInstanceOf(InvalidRequestException.class);
        assertThat(client.kv().get("more")).isEmpty();
    }
}
