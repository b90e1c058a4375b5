package meridian.store.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.store.StoreConfig;
import meridian.store.lease.LeaseQuestion.LeaseResponse;
import meridian.testkit.Gen;
import meridian.testkit.Property;
import org.junit.jupiter.api.Test;

class LeaseQuestionTest {
    @Test
    void requests_round_trip() {
        Property.forAll(Gen.longs(), id -> {
            for (LeaseQuestion question : List.of(new LeaseQuestion.Renew(id), new LeaseQuestion.Remaining(id))) {
                assertThat(LeaseQuestion.decode(question.encode())).isEqualTo(question);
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
            assertThat(LeaseQuestion.decodeResponse(LeaseQuestion.encode(response)))
                    .isEqualTo(response);
        }
    }

    @Test
    void invalid_bytes_are_malformed() {
        Property.forAll(Gen.bytes(), bytes -> {
            try {
                LeaseQuestion.decode(bytes);
                LeaseQuestion.decodeResponse(bytes);
            } catch (ByteReader.Malformed expected) {
                assertThat(expected).hasMessageContaining("malformed");
            }
        });
        assertThatThrownBy(() -> LeaseQuestion.decode(Bytes.EMPTY)).isInstanceOf(ByteReader.Malformed.class);
    }
}
