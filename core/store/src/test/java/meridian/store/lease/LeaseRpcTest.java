package meridian.store.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.store.StoreConfig;
import meridian.store.lease.LeaseRpc.LeaseResponse;
import meridian.testkit.Gen;
import meridian.testkit.Property;
import org.junit.jupiter.api.Test;

class LeaseRpcTest {
    @Test
    void requests_round_trip() {
        Property.forAll(Gen.longs(), id -> {
            for (LeaseRpc question : List.of(new LeaseRpc.Renew(id), new LeaseRpc.Remaining(id))) {
                assertThat(LeaseRpc.decode(question.encode())).isEqualTo(question);
            }
        });
    }

    @Test
    void responses_round_trip() {
        for (LeaseResponse response : List.of(
                new LeaseResponse.Alive(Duration.ofSeconds(StoreConfig.Leases.SECONDS_MAX)),
                new LeaseResponse.Alive(Duration.ZERO),
                new LeaseResponse.Ended(),
                new LeaseResponse.NotLeading())) {
            assertThat(LeaseRpc.decodeResponse(LeaseRpc.encode(response))).isEqualTo(response);
        }
    }

    @Test
    void invalid_bytes_are_malformed() {
        Property.forAll(Gen.bytes(), bytes -> {
            try {
                LeaseRpc.decode(bytes);
                LeaseRpc.decodeResponse(bytes);
            } catch (ByteReader.Malformed expected) {
                assertThat(expected).hasMessageContaining("malformed");
            }
        });
        assertThatThrownBy(() -> LeaseRpc.decode(Bytes.EMPTY)).isInstanceOf(ByteReader.Malformed.class);
    }
}
