package meridian.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Optional;
import meridian.client.internal.Outbox;
import org.junit.jupiter.api.Test;

class OutboxKeyTest {
    @Test
    void the_cluster_knows_where_a_message_is_to_go() {
        byte[] key = Outbox.key("orders", ByteString.copyFromUtf8("17")).toByteArray();

        assertThat(meridian.store.Outbox.parse(meridian.base.Bytes.wrap(key)))
                .contains(new meridian.store.Outbox(
                        "orders", Optional.of(meridian.base.Bytes.utf8("17")), Optional.empty()));
    }
}
