package meridian.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import meridian.base.Bytes;
import org.junit.jupiter.api.Test;

class OutboxTest {
    @Test
    void keys_round_trip() {
        Optional<Bytes> key = Optional.of(Bytes.utf8("a/b"));
        assertThat(Outbox.parse(Outbox.key("orders", "1", key))).contains(new Outbox("orders", key, Optional.empty()));
        assertThat(Outbox.parse(Outbox.key("orders", "1", Optional.empty())))
                .contains(new Outbox("orders", Optional.empty(), Optional.empty()));
        assertThat(Outbox.parse(Outbox.key("orders", "1", Optional.of(Bytes.EMPTY))))
                .contains(new Outbox("orders", Optional.of(Bytes.EMPTY), Optional.empty()));
    }

    @Test
    void a_key_without_a_topic_is_not_a_message() {
        assertThat(Outbox.parse(Bytes.utf8(Outbox.PREFIX + "orders"))).isEmpty();
        assertThat(Outbox.parse(Bytes.utf8(Outbox.PREFIX + "/1"))).isEmpty();
        assertThat(Outbox.parse(Bytes.utf8(Outbox.PREFIX))).isEmpty();
    }

    @Test
    void the_unique_part_may_end_with_a_traceparent() {
        String parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        Optional<Bytes> key = Optional.of(Bytes.utf8("a@" + parent));

        assertThat(Outbox.parse(Outbox.key("orders", "1@" + parent, key)).flatMap(Outbox::traceparent))
                .contains(parent);
        assertThat(Outbox.parse(Outbox.key("orders", "1@", key)).flatMap(Outbox::traceparent))
                .isEmpty();
    }
}
